internal import HL7

/// An audit entry: who settled which entry of the list of doubts, when and how. It names no patient, so it outlives an erasure.
package typealias Decision = Entity<DecisionSchema>

package struct DecisionSchema: ItemSchema {
  package let decidedAt = TextAttribute("decidedAt")
  package let decidedBy = TextAttribute("decidedBy")
  /// The id of a doubt, a kept message, a conflict, a study, series or a step.
  package let subject = TextAttribute("subject")
  /// A ``DoubtKind``, or the word for another kind of entry.
  package let subjectKind = TextAttribute("subjectKind")
  /// Such as `dismiss` or `assign`.
  package let action = TextAttribute("action")

  package init() {}
}

extension Decision {
  /// Its sort keys begin with the time.
  package static let partition = "HL7#DECISIONS"

  package static let columns = listed.map(\.name)
  private static let listed = [schema.decidedAt, schema.decidedBy, schema.action, schema.subject, schema.subjectKind]

  /// The ``columns`` of all entries, or of those about one subject. Oldest first.
  package static func list(about subject: String?, in table: RecordTable) async throws -> [[String]] {
    var rows: [[String]] = []
    try await table.forEach(in: partition) { item in
      if subject == nil || Decision(item).subject == subject { rows.append(listed.map { item.text($0) ?? "" }) }
    }
    return rows
  }

  /// A new entry. It belongs into the transaction that carries the decision out.
  static func entry(_ action: String, of subject: String, kind: String, by person: String) -> RecordItem {
    let time = HL7Time.now.preciseISO
    let decision = Decision(RecordItem(RecordKey(partition, "\(time)#\(subject)#\(action)"), stored: nil))
    decision.entityType = "DECISION"
    decision.decidedAt = time
    decision.decidedBy = person
    decision.subject = subject
    decision.subjectKind = kind
    decision.action = action
    return decision.item
  }
}

extension WorkingSet {
  /// Adds a ``Decision`` to the transaction.
  func noteDecision(_ action: String, of subject: String, kind: String, by person: String) async throws {
    let entry = Decision.entry(action, of: subject, kind: kind, by: person)
    try await item(entry.key).attributes = entry.attributes
  }
}
