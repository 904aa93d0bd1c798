internal import HL7

/// Two patients that share an identifier. They stay apart, and are listed until a merge or a person settles it.
package struct IdentityConflict: Sendable {
  package static let columns = listed.map(\.name)
  private static let listed = {
    let schema = ConflictItem.schema
    return [schema.id, schema.receivedAt, schema.sender, schema.controlId, schema.patient, schema.otherPatient]
  }()
  static let kind = "IDENTITY_CONFLICT"
  package static let partition = "HL7#CONFLICTS"

  private let key: RecordKey

  static func key(_ one: Patient, _ other: Patient) -> RecordKey {
    RecordKey(partition, RecordKey.digest([one.patientID, other.patientID].sorted()))
  }

  static func note(_ patient: Patient, _ other: Patient, at place: HL7Place, in change: ChartChange) async throws {
    let conflict = ConflictItem(try await change.set.item(key(patient, other)))
    guard conflict.dismissedAt == nil else { return }
    change.warn("\(place): an identifier belongs to another patient; see gantry hl7 conflicts")
    guard conflict.isBlank else { return }
    change.envelope.describe(in: conflict, as: kind)
    conflict.list(patient, beside: other)
  }

  /// For a pair that a scan has found. It has no sender.
  static func note(_ patient: Patient, sharingNumberWith other: Patient, in table: RecordTable) async throws {
    let conflict = ConflictItem(try await table.get(key(patient, other)))
    guard conflict.isBlank else { return }
    conflict.entityType = kind
    conflict.receivedAt = HL7Time.now.iso
    conflict.list(patient, beside: other)
    try await table.commit([conflict.item])
  }

  /// The ``columns`` of the open conflicts, oldest first.
  package static func list(in table: RecordTable) async throws -> [[String]] {
    var rows: [[String]] = []
    try await table.forEach(in: partition) { item in
      if ConflictItem(item).dismissedAt == nil { rows.append(listed.map { item.text($0) ?? "" }) }
    }
    return rows.sorted { $0[1] < $1[1] }
  }

  package static func find(_ id: String, in table: RecordTable) async throws -> IdentityConflict? {
    let item = try await table.get(RecordKey(partition, id))
    return item.exists ? IdentityConflict(key: item.key) : nil
  }

  /// The item stays, so that the next message does not list the pair again.
  package func dismiss(in table: RecordTable, by person: String) async throws {
    let conflict = ConflictItem(try await table.get(key))
    guard conflict.exists, conflict.dismissedAt == nil else { return }
    conflict.dismissedAt = HL7Time.now.iso
    try await table.commit([conflict.item, Decision.entry("dismiss", of: key.sort, kind: Self.kind, by: person)])
  }
}

typealias ConflictItem = Entity<ConflictItemSchema>

struct ConflictItemSchema: ListedMessageSchema {
  let patient = TextAttribute("patient")
  let otherPatient = TextAttribute("otherPatient")
  let dismissedAt = TextAttribute("dismissedAt")
}

extension ConflictItem {
  fileprivate func list(_ patient: Patient, beside other: Patient) {
    self[\.id] = key.sort
    self.patient = patient.patientID
    self.otherPatient = other.patientID
  }
}
