public import Bytes
import Messages

/// Asks every replica to sum a range of its rows as of this entry, so that the replicas can be compared.
public struct RangeSumOrder: ShardEntry, Equatable {
  public static let kind: UInt8 = 40
  public static let changesItems = false

  /// The range starts after this key; at the first row if it is empty.
  public var after: [UInt8]
  /// The range ends once its keys and values have this many bytes.
  public var bytesMax: UInt32

  public init(after: [UInt8], bytesMax: UInt32) {
    self.after = after
    self.bytesMax = bytesMax
  }

  public func encode(into writer: inout ByteWriter) {
    writer.blob(after)
    writer.u32(bytesMax)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    after = try reader.blob()
    bytesMax = try reader.u32()
  }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? { .sumRange(self) }
}

/// Asks every replica for its checksum as of this entry.
struct ChecksumOrder: ShardEntry {
  static let kind: UInt8 = 5
  static let changesItems = false

  func encode(into writer: inout ByteWriter) {}

  func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? { .checksum }
}

extension ChecksumOrder {
  init(from reader: inout ByteReader) throws(MalformedBytes) {}
}

extension ShardCommand {
  public static func sumRange(_ order: RangeSumOrder) -> ShardCommand { .entry(order) }

  public static var checksum: ShardCommand { .entry(ChecksumOrder()) }
}
