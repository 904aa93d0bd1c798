import Bytes
import Items
import Messages

/// What a transaction makes of one item. The leader has evaluated it; replicas only carry it out.
///
/// ```
/// row key (blob) | writes (bool) | image? (blob) | old size (varint) | new size (varint)
/// ```
struct PlannedChange: Sendable {
  var key: RowKey
  /// False if the item is only checked.
  var writes: Bool
  /// Nil if the item is deleted or only checked.
  var image: EncodedItem?
  /// Without images.
  var answer: WriteAnswer

  /// Bytes of the encoded change, rather too many.
  var sizeHint: Int { key.bytes.count + (image?.bytes.count ?? 0) + 16 }
}

extension [PlannedChange] {
  var sizeHint: Int { reduce(128) { $0 + $1.sizeHint } }

  /// The answer to the request that planned these changes.
  var answer: ShardMachine.Effect { .transaction(.findings(map { .passed($0.answer) })) }

  /// Splits the changes into runs of at most `bytesMax`. A larger change is a run of its own.
  func parts(bytesMax: Int) -> [[PlannedChange]] {
    guard sizeHint > bytesMax else { return [self] }
    var parts: [[PlannedChange]] = []
    var room: Int = 0
    for change in self {
      if change.sizeHint > room {
        parts.append([])
        room = bytesMax
      }
      parts[parts.count - 1].append(change)
      room -= change.sizeHint
    }
    return parts
  }

  func encode(into writer: inout ByteWriter) {
    writer.array(self) { writer, change in
      writer.rowKey(change.key)
      writer.bool(change.writes)
      writer.optional(change.image) { $0.item($1) }
      writer.varint(UInt64(change.answer.oldBytes))
      writer.varint(UInt64(change.answer.newBytes))
    }
  }
}

extension ByteReader {
  mutating func plannedChanges() throws(MalformedBytes) -> [PlannedChange] {
    try array { (input) throws(MalformedBytes) in
      PlannedChange(
        key: try input.rowKey(), writes: try input.bool(),
        image: try input.optional { (input) throws(MalformedBytes) in try input.item() },
        answer: WriteAnswer(
          oldBytes: UInt32(truncatingIfNeeded: try input.varint()),
          newBytes: UInt32(truncatingIfNeeded: try input.varint())))
    }
  }
}
