internal import Items
internal import Records

/// Reads a client's AllergyIntolerance.
struct AllergyResource {
  static let type = "AllergyIntolerance"

  /// FHIR allows an allergy without an allergen. Staff must still learn that there is one.
  private static let unnamed = "Unnamed allergen"
  private static let endings: Set = ["inactive", "resolved", "refuted", "entered-in-error"]

  let resource: JSONValue

  /// One for its code, and one for each substance of its reactions. None if the allergy has ended.
  var entries: [ClinicalEntry] {
    let verification = codes(of: "verificationStatus")
    guard Self.endings.isDisjoint(with: codes(of: "clinicalStatus") + verification) else { return [] }
    let manifestations = reactions.flatMap { Self.list("manifestation", of: $0) }.compactMap { Self.entry($0).label }
    let concepts = [resource["code"]] + reactions.map { $0["substance"] }
    let named = concepts.compactMap(\.self).map(Self.entry).filter { $0.label != nil }
    return (named.isEmpty ? [ClinicalEntry([\.name: Self.unnamed])] : named).map { allergen in
      var entry = allergen
      entry.kind = kind?.rawValue
      entry.severity = severity?.rawValue
      entry.reactions = manifestations.isEmpty ? nil : manifestations.joined(separator: "\n")
      entry.certainty = verification.compactMap { AllergyCertainty(rawValue: $0.uppercased()) }.first?.rawValue
      entry.onset = resource["onsetDateTime"]?.text?.asTime
      return entry
    }
  }

  private var reactions: [JSONValue] { Self.list("reaction", of: resource) }

  private var kind: ClinicalKind? {
    let category = Self.list("category", of: resource).first?.text
    return ClinicalResources.categories.first { $0.value == category }?.key
  }

  private var severity: AllergySeverity? {
    if resource["criticality"]?.text == "high" { return .severe }
    let words = reactions.compactMap { $0["severity"]?.text?.uppercased() }
    return AllergySeverity.allCases.first { words.contains($0.rawValue) }
  }

  private func codes(of status: StaticString) -> [String] {
    Self.list("coding", of: resource[status]).compactMap { $0["code"]?.text }
  }

  private static func entry(_ concept: JSONValue) -> ClinicalEntry {
    let codings = list("coding", of: concept)
    let names = [concept["text"]] + codings.map { $0["display"] }
    let coding = codings.first { $0["code"] != nil }
    var entry = ClinicalEntry()
    entry.name = names.compactMap { $0?.text?.asWords }.first
    entry.code = coding?["code"]?.text
    entry.system = coding?["system"]?.text
    return entry
  }

  private static func list(_ name: StaticString, of parent: JSONValue?) -> [JSONValue] { parent?[name]?.elements ?? [] }
}
