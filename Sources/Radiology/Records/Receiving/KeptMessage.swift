internal import HL7
internal import Items

/// A refused message. It stays in the table until it is applied or discarded.
package struct KeptMessage: Sendable {
  /// The attributes that describe it. None holds a patient's data.
  package static let columns: [String] = ["id", "receivedAt", "sender", "controlId", "event", "answer", "fault"]
  private static let partition: String = "HL7#KEPT"

  package let id: String
  package let bytes: [UInt8]
  /// False if only its beginning fitted into an item.
  package let isWhole: Bool
  /// Where its gateway would have put its documents. Nil if it has none, or there was no store.
  package let bucket: String?

  /// Whether the other message may take this one's place. A file that is left from another correction may not.
  package func isCorrected(by message: [UInt8]) -> Bool {
    ["", MessageEnvelope(message).number].contains(MessageEnvelope(bytes).number)
  }

  static func key(_ id: String) -> RecordKey { RecordKey(partition, id) }

  static func fill(_ item: RecordItem, _ envelope: MessageEnvelope, _ fault: HL7Fault, _ bucket: DocumentBucket?) {
    // A repeat keeps its place in the order of arrival.
    if item.isBlank { envelope.describe(in: item, as: "KEPT_MESSAGE") }
    (item["id"], item["answer"], item["fault"]) = (envelope.id, fault.answer, fault.description)
    item.attributes["rawMessage"] = .binary(Array(envelope.bytes.prefix(RecordLimits.keptBytesMax)))
    item[number: "length"] = envelope.bytes.count
    guard let bucket, let separator = envelope.bytes.dropFirst(3).first else { return }
    if envelope.event.hasPrefix("MDM")
      || envelope.bytes.firstRange(of: [separator] + Array("ED".utf8) + [separator]) != nil
    {
      item["bucket"] = bucket.name
    }
  }

  /// The ``columns`` of all kept messages, oldest first.
  package static func list(in table: RecordTable) async throws -> [[String]] {
    var rows: [[String]] = []
    try await table.forEach(in: partition) { (item: RecordItem) in rows.append(columns.map { item[$0] ?? "" }) }
    return rows.sorted { $0[1] < $1[1] }
  }

  package static func find(_ id: String, in table: RecordTable) async throws -> KeptMessage? {
    let item: RecordItem = try await table.get(key(id))
    guard case .binary(let bytes)? = item.attributes["rawMessage"] else { return nil }
    return KeptMessage(id: id, bytes: bytes, isWhole: bytes.count == item[number: "length"], bucket: item["bucket"])
  }

  package func discard(from table: RecordTable) async throws {
    let item: RecordItem = try await table.get(Self.key(id))
    item.delete()
    if item.isChanged { try await table.commit([item]) }
  }
}
