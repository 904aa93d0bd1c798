internal import Items
internal import Records

/// What a desk gets of allergies, diagnoses and deaths. A wall gets none of it.
struct BoardClinical {
  let profile: Patient?
  let visits: [Encounter]

  /// The gravest allergies come first, since a card may not have room for all.
  var card: [JSONValue.Member] {
    let active = allergies.filter { $0.status == .active }
    let shown = active.prefix(BoardLimits.cardAllergiesMax).map {
      JSONValue.Member("name", showing: $0.label, bytesMax: BoardLimits.cardTextBytesMax)
    }
    return death
      + JSONValue(fields: [
        "allergies": Self.list(shown.compactMap(\.self).map { .object([$0]) }),
        "moreAllergies": active.count > shown.count ? .integer(active.count - shown.count) : nil,
        "lacksAllergies": lacksAllergies ? .bool(true) : nil,
      ]).fields
  }

  var timeline: [JSONValue.Member] {
    let all = allergies
    // "No known allergies" must not stand beside an allergy, or beside one that is missing.
    let hidesDenials = lacksAllergies || all.contains { $0.status == .active }
    let shown = all.filter { $0.status != .noneKnown || !hidesDenials }
    let diagnoses = (profile?.diagnoses ?? []) + visits.flatMap(\.diagnoses)
    let latestFirst = diagnoses.sorted { $0.first.firstAt ?? "" > $1.first.firstAt ?? "" }
    let unstored = Set((profile?.unstoredSubjects ?? []) + visits.flatMap(\.unstoredSubjects))
    return death
      + JSONValue(fields: [
        "allergies": Self.list(shown.map(Self.details)), "diagnoses": Self.list(latestFirst.map(Self.details)),
        "lacksAllergies": lacksAllergies ? .bool(true) : nil,
        "notStored": unstored.isEmpty ? nil : .text(unstored.sorted().joined(separator: ", ")),
      ]).fields
  }

  static func reasons(of order: Order) -> JSONValue? { list(order.diagnoses.map(details)) }

  private var lacksAllergies: Bool { profile?.unstoredSubjects.contains(ClinicalSubject.allergies.rawValue) == true }

  private var allergies: [ClinicalFact] {
    let all = profile?.allergies ?? []
    let ranks: [AllergySeverity?] = [.severe, nil, .moderate, .mild]
    return ranks.flatMap { rank in all.filter { $0.severity == rank } }
  }

  private var death: [JSONValue.Member] {
    guard let entry = profile?.deathEntry, entry.state == .deceased else { return [] }
    return JSONValue(fields: ["death": entry.shown([\.diedAt, \.source])]).fields
  }

  private static func details(_ fact: ClinicalFact) -> JSONValue {
    let severities = fact.values(\.severity).filter { AllergySeverity(rawValue: $0) == nil }
    return JSONValue(fields: [
      "name": .text(fact.label), "status": .text(fact.status.rawValue),
      "code": texts(fact.values(\.code).filter { $0 != fact.label }),
      "kind": fact.kind.map { .text($0.rawValue) } ?? texts(fact.values(\.kind)),
      "severity": texts([fact.severity?.rawValue].compactMap(\.self) + severities), "reactions": texts(fact.reactions),
      "certainty": fact.certainty.map { .text($0.rawValue) }, "onset": fact.values(\.onset).min().map { .text($0) },
      "firstAt": fact.values(\.firstAt).min().map { .text($0) }, "sources": texts(fact.values(\.source)),
    ])
  }

  private static func texts(_ texts: [String]) -> JSONValue? {
    texts.isEmpty ? nil : .text(texts.joined(separator: ", "))
  }

  private static func list(_ values: [JSONValue]) -> JSONValue? { values.isEmpty ? nil : .array(values) }
}
