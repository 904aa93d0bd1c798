internal import HL7
internal import Items

/// A refused message. It stays in the table until it is applied or discarded.
package struct KeptMessage: Sendable {
  /// The attributes that describe it. None holds a patient's data.
  package static let columns = listed.map(\.name)
  private static let listed = {
    let schema = KeptItem.schema
    return [schema.id, schema.receivedAt, schema.sender, schema.controlId, schema.event, schema.answer, schema.fault]
  }()
  package static let bucketColumn = KeptItem.name(\.bucket)
  package static let partition: String = "HL7#KEPT"
  static let kind = "KEPT_MESSAGE"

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

  static func fill(_ item: KeptItem, _ envelope: MessageEnvelope, _ fault: HL7Fault, _ bucket: DocumentBucket?) {
    // A repeat keeps its place in the order of arrival.
    if item.isBlank { envelope.describe(in: item, as: kind) }
    item[\.id] = envelope.id
    item.answer = fault.answer
    item.fault = fault.description
    item.rawMessage = BinaryContent(bytes: Array(envelope.bytes.prefix(RecordLimits.keptBytesMax)))
    item.length = envelope.bytes.count
    guard let bucket, let separator = envelope.bytes.dropFirst(3).first else { return }
    if envelope.event.hasPrefix("MDM")
      || envelope.bytes.firstRange(of: [separator] + Array("ED".utf8) + [separator]) != nil
    {
      item.bucket = bucket.name
    }
  }

  /// The ``columns`` of all kept messages, oldest first.
  package static func list(in table: RecordTable) async throws -> [[String]] {
    var rows: [[String]] = []
    try await table.forEach(in: partition) { item in rows.append(listed.map { item.text($0) ?? "" }) }
    return rows.sorted { $0[1] < $1[1] }
  }

  package static func find(_ id: String, in table: RecordTable) async throws -> KeptMessage? {
    let item = KeptItem(try await table.get(key(id)))
    guard let bytes = item.rawMessage?.bytes else { return nil }
    return KeptMessage(id: id, bytes: bytes, isWhole: bytes.count == item.length, bucket: item.bucket)
  }

  /// - Parameter person: nil if a correction has taken its place. That has an audit entry of its own.
  package func discard(from table: RecordTable, by person: String?) async throws {
    let item: RecordItem = try await table.get(Self.key(id))
    item.delete()
    let entry = person.map { Decision.entry("dismiss", of: id, kind: Self.kind, by: $0) }
    if item.isChanged { try await table.commit([item, entry].compactMap(\.self)) }
  }

  /// Writes the audit entry of an attempt to apply it. This comes first, so that no interruption can lose the entry.
  package func noteResend(as decision: IdentityDecision?, isCorrected: Bool, by person: String, in table: RecordTable)
    async throws
  {
    let identity = decision.map { $0 == .samePatient ? "-same-patient" : "-new-patient" } ?? ""
    let action = "resend\(isCorrected ? "-corrected" : "")\(identity)"
    try await table.commit([Decision.entry(action, of: id, kind: Self.kind, by: person)])
  }
}

/// A stored ``KeptMessage``.
typealias KeptItem = Entity<KeptItemSchema>

struct KeptItemSchema: ListedMessageSchema {
  let answer = TextAttribute("answer")
  let fault = TextAttribute("fault")
  /// As much of it as fits.
  let rawMessage = Attribute<BinaryContent?>("rawMessage")
  /// Of the whole message, in bytes.
  let length = Attribute<Int>("length")
  let bucket = ChartDocument.schema.bucket
}

struct BinaryContent {
  let bytes: [UInt8]
}

extension BinaryContent: SingleContent {
  init?(value: AttributeValue) {
    guard case .binary(let bytes) = value else { return nil }
    self.bytes = bytes
  }

  var value: AttributeValue { .binary(bytes) }
}
