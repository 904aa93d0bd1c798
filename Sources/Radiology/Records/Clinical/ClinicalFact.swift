/// One allergy or diagnosis, as all senders together describe it. It holds as long as one of them says so.
package struct ClinicalFact {
  /// The oldest entry. It lends its id, also after its own sender has removed it.
  package let first: ClinicalEntry
  package let status: ClinicalStatus
  /// The entries that have this status. There is one at least.
  package let entries: [ClinicalEntry]

  package static func all(_ subject: ClinicalSubject, in list: [ClinicalEntry]) -> [ClinicalFact] {
    var groups = Dictionary(grouping: list, by: subject.key(of:))
    return list.compactMap(subject.key(of:)).compactMap { groups.removeValue(forKey: $0).map(ClinicalFact.init) }
  }

  private init(_ group: [ClinicalEntry]) {
    let status = [ClinicalStatus.active, .inactive, .noneKnown].first(where: group.map(\.state).contains) ?? .removed
    self.status = status
    first = group[0]
    entries = group.filter { $0.state == status }
  }

  package var label: String { values(\.name).first ?? values(\.code).first ?? "" }
  package var reactions: [String] { Self.distinct(entries.flatMap(\.reactionList)) }

  /// The gravest that any sender gave.
  package var severity: AllergySeverity? {
    AllergySeverity.allCases.first { values(\.severity).contains($0.rawValue) }
  }

  package var kind: ClinicalKind? {
    let kinds = values(\.kind).compactMap(ClinicalKind.init(rawValue:))
    return kinds.contains(.final) ? .final : kinds.first
  }

  package var certainty: AllergyCertainty? {
    [.confirmed, .unconfirmed].first { values(\.certainty).contains($0.rawValue) }
  }

  /// What the entries have in this member, each once.
  package func values(_ member: ClinicalEntry.Member) -> [String] {
    Self.distinct(entries.compactMap { $0[dynamicMember: member] })
  }

  static func distinct(_ texts: [String]) -> [String] {
    var seen: Set<String> = []
    return texts.filter { seen.insert($0.lowercased()).inserted }
  }
}

extension Patient {
  package var allergies: [ClinicalFact] { ClinicalFact.all(.allergies, in: self.allergyEntries) }
}

extension Entity where Schema: DiagnosedSchema {
  /// Without the removed ones.
  package var diagnoses: [ClinicalFact] {
    ClinicalFact.all(.diagnoses, in: self.diagnosisEntries).filter { $0.status == .active }
  }

  /// As ``DiagnosedSchema/notStored`` lists them.
  package var unstoredSubjects: [String] {
    (self.notStored ?? "").split(separator: ",").map { String($0.drop(while: \.isWhitespace)) }
  }
}
