internal import HL7

/// Two patients that share an identifier. They stay apart, and are listed until a merge or a person settles it.
package struct IdentityConflict: Sendable {
  package static let columns = ["id", "receivedAt", "sender", "controlId", "patient", "otherPatient"]
  private static let partition = "HL7#CONFLICTS"

  private let key: RecordKey

  static func key(_ one: RecordItem, _ other: RecordItem) -> RecordKey {
    RecordKey(partition, RecordKey.digest([one.patientID, other.patientID].sorted()))
  }

  static func note(_ patient: RecordItem, _ other: RecordItem, at place: HL7Place, in change: ChartChange) async throws
  {
    let item = try await change.set.item(key(patient, other))
    guard item["dismissedAt"] == nil else { return }
    change.warn("\(place): an identifier belongs to another patient; see gantry hl7 conflicts")
    guard item.isBlank else { return }
    change.envelope.describe(in: item, as: "IDENTITY_CONFLICT")
    (item["id"], item["patient"], item["otherPatient"]) = (item.key.sort, patient.patientID, other.patientID)
  }

  /// For a pair that a scan has found. It has no sender.
  static func note(_ patient: RecordItem, sharingNumberWith other: RecordItem, in table: RecordTable) async throws {
    let item = try await table.get(key(patient, other))
    guard item.isBlank else { return }
    (item["entityType"], item["receivedAt"]) = ("IDENTITY_CONFLICT", HL7Time.now.iso)
    (item["id"], item["patient"], item["otherPatient"]) = (item.key.sort, patient.patientID, other.patientID)
    try await table.commit([item])
  }

  /// The ``columns`` of the open conflicts, oldest first.
  package static func list(in table: RecordTable) async throws -> [[String]] {
    var rows: [[String]] = []
    try await table.forEach(in: partition) { item in
      if item["dismissedAt"] == nil { rows.append(columns.map { item[$0] ?? "" }) }
    }
    return rows.sorted { $0[1] < $1[1] }
  }

  package static func find(_ id: String, in table: RecordTable) async throws -> IdentityConflict? {
    let item = try await table.get(RecordKey(partition, id))
    return item.exists ? IdentityConflict(key: item.key) : nil
  }

  /// The item stays, so that the next message does not list the pair again.
  package func dismiss(in table: RecordTable) async throws {
    let item = try await table.get(key)
    item["dismissedAt"] = HL7Time.now.iso
    try await table.commit([item])
  }
}
