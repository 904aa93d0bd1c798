package import Items

/// Says what erasing one person means for a resource: it is that person's, or it only names the person.
package struct PatientTraces: Sendable {
  /// The first of these that is one Reference says whose record a resource is.
  private static let subjectNames: [StaticString] = ["subject", "patient", "beneficiary", "for", "securityContext"]
  private static let masked = JSONValue.members([
    "extension": .array([
      .members([
        "url": .text("http://hl7.org/fhir/StructureDefinition/data-absent-reason"), "valueCode": .text("masked"),
      ])
    ])
  ])

  /// Of the person's Patients.
  package let ids: Set<String>
  /// What the entries of a Bundle call them.
  private var fullURLs: Set<String> = []

  package init(ids: Set<String>) { self.ids = ids }

  /// Whether it is one of the Patients, holds one, or refers to one anywhere.
  package func isNamed(in resource: JSONValue) -> Bool {
    var isNamed = false
    resource.visitObjects { if isPatient($0) || refers($0) { isNamed = true } }
    return isNamed
  }

  /// Whether it is the person's record. Its subject decides. Without one, it must be about nobody else.
  package func owns(_ resource: JSONValue) -> Bool {
    if let subject = Self.subject(of: resource) { return refers(subject) }
    switch resource["resourceType"]?.text {
    case "Patient": return isPatient(resource)
    // Its members come and go.
    case "Group", "List": return false
    case "Bundle":
      let inner = within(resource)
      let entries = resource["entry"]?.elements?.compactMap { $0["resource"] } ?? []
      if resource["type"]?.text == "document", entries.first.map(inner.owns) == true { return true }
      return entries.compactMap(Self.subject).allSatisfy(inner.refers) && isAlone(in: resource)
    default: return isAlone(in: resource)
    }
  }

  /// The resource without the person's entries, and with other references masked. Nil if that cannot be done.
  package func removed(from resource: JSONValue) -> JSONValue? {
    let rest = without(resource)
    do { try Definitions.r4.validate(rest) } catch { return nil }
    return isNamed(in: rest) ? nil : rest
  }

  private func without(_ value: JSONValue) -> JSONValue {
    if let elements = value.elements { return .array(elements.map(without)) }
    guard case .object = value else { return value }
    if refers(value) { return Self.masked }
    let inner = within(value)
    let rest = value["resourceType"] != nil && inner.isNamed(in: value) ? inner.withoutEntries(value) : value
    return .object(rest.fields.map { JSONValue.Member(name: $0.name, value: inner.without($0.value)) })
  }

  private func withoutEntries(_ resource: JSONValue) -> JSONValue {
    // A generated narrative repeats the names in references, and says nothing of its own.
    let isGenerated = ["generated", "extensions"].contains(resource["text"]?["status"]?.text)
    let rest = isGenerated ? resource.removing(["text"]) : resource
    switch resource["resourceType"]?.text {
    case "Group": return rest.removing(from: "member") { $0["entity"].map(refers) == true }
    case "List": return rest.removing(from: "entry") { $0["item"].map(refers) == true }
    case "Bundle":
      return rest.removing(["total", "signature"]).removing(from: "entry") { $0["resource"].map(owns) == true }
    default: return rest
    }
  }

  private func within(_ value: JSONValue) -> Self {
    guard value["resourceType"]?.text == "Bundle" else { return self }
    var inner = self
    for entry in value["entry"]?.elements ?? [] where entry["resource"].map(isPatient) == true {
      if let url = entry["fullUrl"]?.text { inner.fullURLs.insert(url) }
    }
    return inner
  }

  private func isAlone(in resource: JSONValue) -> Bool {
    var isAlone = !ids.isDisjoint(with: Definitions.r4.patients(of: resource))
    resource.visitObjects { object in
      if object["resourceType"]?.text == "Patient", !isPatient(object) { isAlone = false }
      if Self.target(of: object)?.type == "Patient", !refers(object) { isAlone = false }
    }
    return isAlone
  }

  private func isPatient(_ object: JSONValue) -> Bool {
    object["resourceType"]?.text == "Patient" && ids.contains(object["id"]?.text ?? "")
  }

  private func refers(_ object: JSONValue) -> Bool {
    if let target = Self.target(of: object), target.type == "Patient", ids.contains(target.id) { return true }
    return object["reference"]?.text.map(fullURLs.contains) == true
  }

  private static func target(of object: JSONValue) -> ResourceKey? {
    object["reference"]?.text.flatMap(ResourceKey.init(reference:))
  }

  private static func subject(of resource: JSONValue) -> JSONValue? {
    subjectNames.compactMap { resource[$0] }.first { !$0.fields.isEmpty }
  }
}

extension JSONValue {
  fileprivate func removing(_ names: [String]) -> JSONValue {
    .object(fields.filter { field in !names.contains { $0.utf8.elementsEqual(field.name) } })
  }

  /// FHIR allows no empty list.
  fileprivate func removing(from list: String, where isRemoved: (JSONValue) -> Bool) -> JSONValue {
    let kept = member(list)?.elements?.filter { !isRemoved($0) } ?? []
    return .object(
      removing([list]).fields + (kept.isEmpty ? [] : [Member(name: Array(list.utf8), value: .array(kept))]))
  }
}
