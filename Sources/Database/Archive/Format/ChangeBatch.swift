import Bytes
public import Items
public import Messages

/// Changes of one table in one shard, in the order of the feed. They become one object.
///
/// ```
/// keeps old images (bool) | to the end: sequence (varint), time (varint), row key (blob), new? (blob), [old? (blob)]
/// ```
public struct ChangeBatch: Sendable {
  struct Change {
    var sequence: UInt64
    var timeMs: UInt64
    var key: RowKey
    var new: EncodedItem?
    var old: EncodedItem?
  }

  /// With old images a reader can take back what a base has of later changes.
  private let keepsOld: Bool
  private(set) var writer: ByteWriter = ByteWriter()

  public init(keepsOld: Bool) {
    self.keepsOld = keepsOld
    writer.bool(keepsOld)
  }

  public var byteCount: Int { writer.count }

  public mutating func add(_ key: RowKey, old: EncodedItem?, new: EncodedItem?, sequence: UInt64, timeMs: UInt64) {
    writer.varint(sequence)
    writer.varint(timeMs)
    writer.rowKey(key)
    writer.optional(new) { $0.item($1) }
    if keepsOld { writer.optional(old) { $0.item($1) } }
  }

  /// - Parameter oldNeeded: the sequences whose old images the caller relies on.
  static func decode(_ reader: inout ByteReader, oldNeeded: Range<UInt64>) throws(MalformedBytes) -> [Change] {
    let keepsOld: Bool = try reader.bool()
    var changes: [Change] = []
    while !reader.isAtEnd {
      let change: Change = try Change(
        sequence: reader.varint(), timeMs: reader.varint(), key: reader.rowKey(), new: reader.image(),
        old: keepsOld ? reader.image() : nil)
      guard keepsOld || !oldNeeded.contains(change.sequence) else { throw MalformedBytes("it lacks old images") }
      changes.append(change)
    }
    return changes
  }
}

extension ByteReader {
  fileprivate mutating func image() throws(MalformedBytes) -> EncodedItem? { try bool() ? item() : nil }
}
