package import Items

/// The part of each resource that `_summary` or `_elements` asks for. Required elements and modifiers always stay.
package struct ResourceSubset: Sendable {
  private enum Part: Equatable {
    case whole, summary, data
    /// With a type, resources of other types stay whole: a search has included them.
    case elements(Set<String>, type: String?)
  }

  private static let tag = JSONValue.members([
    "system": .text("http://terminology.hl7.org/CodeSystem/v3-ObservationValue"), "code": .text("SUBSETTED"),
  ])

  private var part: Part

  /// - Parameter type: The type that the request is about. Nil for several types.
  package init(summary: String?, elements: String?, type: String?) throws {
    switch summary {
    case nil, "false", "count": part = .whole
    case "true": part = .summary
    case "data": part = .data
    case "text": part = .elements(["text"], type: nil)
    default: throw FHIRRefusal.invalid("_summary is one of: true, text, data, count, false.")
    }
    let names = Set((elements ?? "").split { $0 == "," || $0 == " " }.map(String.init))
    guard !names.isEmpty else { return }
    guard isWhole else { throw FHIRRefusal.invalid("Give either _summary or _elements.") }
    part = .elements(Set(try names.map { try Self.element($0, of: type) }), type: type)
  }

  private static func element(_ given: String, of typeName: String?) throws -> String {
    let prefix = (typeName ?? "*") + "."
    let name = given.hasPrefix(prefix) ? String(given.dropFirst(prefix.count)) : given
    let type = typeName.flatMap { Definitions.r4.resources[$0] }
    for each in type.map({ [$0] }) ?? Array(Definitions.r4.resources.values) {
      if each.members[Array(name.utf8)] != nil || each.elements.contains(where: { $0.name == name }) { return name }
    }
    let advice = type.map { " Use some of: \($0.elements.map(\.name).joined(separator: ", "))." } ?? ""
    throw FHIRRefusal.invalid("_elements takes only elements at the top of a resource." + advice)
  }

  package var isWhole: Bool { part == .whole }

  /// The result has the tag `SUBSETTED`, so that clients do not write it back.
  package func apply(to resource: JSONValue) -> JSONValue {
    guard !isWhole, let type = FHIRNode(resource: resource)?.type else { return resource }
    if case .elements(_, let only?) = part, only != type.name { return resource }
    let meta = resource["meta"] ?? .object([])
    let tags = (meta["tag"]?.elements ?? []).filter { $0 != Self.tag } + [Self.tag]
    return JSONValue.object(kept(of: resource, type)).setting(["meta": meta.setting(["tag": .array(tags)])])
  }

  private func kept(of object: JSONValue, _ type: FHIRType) -> [JSONValue.Member] {
    object.fields.compactMap { field in
      guard let member = type.members[field.name] else { return nil }
      let isNeeded = member.element.isRequired || member.element.isModifier
      guard isNeeded || wants(member) else { return nil }
      guard part == .summary, member.type.primitive == nil, member.type.name != "Extension" else { return field }
      return summary(of: field.value, member.type).map { .init(name: field.name, value: $0) }
        ?? (isNeeded ? field : nil)
    }
  }

  private func wants(_ member: FHIRMember) -> Bool {
    switch part {
    case .whole: true
    case .summary: member.element.isSummary
    case .data: member.name != "text"
    case .elements(let names, _):
      member.name == "id" || names.contains(member.name) || names.contains(member.element.name)
    }
  }

  /// Nil if nothing is left.
  private func summary(of value: JSONValue, _ type: FHIRType) -> JSONValue? {
    if let values = value.elements?.compactMap({ summary(of: $0, type) }) {
      return values.isEmpty ? nil : .array(values)
    }
    if type.isAnyResource { return apply(to: value) }
    let fields = kept(of: value, type)
    return fields.isEmpty ? nil : .object(fields)
  }
}
