import Bytes
import Messages

/// Sets back a shard's logical time that is far ahead of every clock.
///
/// ```
/// milliseconds since 1970 (varint)
/// ```
struct SetTime: ShardEntry {
  static let kind: UInt8 = 50
  static let changesItems = false

  var timeMs: UInt64

  func encode(into writer: inout ByteWriter) { writer.varint(timeMs) }

  func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? { .setTime(timeMs) }
}

extension SetTime {
  init(from reader: inout ByteReader) throws(MalformedBytes) { timeMs = try reader.varint() }
}

extension ShardCommand {
  public static func setTime(_ timeMs: UInt64) -> ShardCommand { .entry(SetTime(timeMs: timeMs)) }
}
