public import Bytes
public import Messages

/// Removes a slice of records from a table's streams, because they are too old or too many. It is a log entry, so that
/// every replica drops the same records.
public struct StreamTrim: ShardEntry, Equatable {
  public static let kind: UInt8 = 12
  public static let changesItems = false
  public static let isForeseen = true

  public var table: TableID
  public var through: UInt64
  /// The newest removed record that a stream showed; 0 if there is none.
  public var lost: UInt64
  /// What the feed's records up to `through` weigh (``ChangeRecord``).
  public var bytes: UInt64
  /// The start times of disabled streams that have no records left.
  public var forgotten: [UInt64]

  public init(table: TableID, through: UInt64, lost: UInt64, bytes: UInt64, forgotten: [UInt64] = []) {
    self.table = table
    self.through = through
    self.lost = lost
    self.bytes = bytes
    self.forgotten = forgotten
  }

  /// Bounds of one slice.
  static let recordsMax = 512
  static let bytesMax = 1 << 20

  /// ```
  /// table (u32) | through (varint) | lost (varint) | bytes (varint) | forgotten (array of varints)
  /// ```
  public func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.varint(through)
    writer.varint(lost)
    writer.varint(bytes)
    writer.array(forgotten) { $0.varint($1) }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    table = try reader.table()
    through = try reader.varint()
    lost = try reader.varint()
    bytes = try reader.varint()
    forgotten = try reader.array { (input) throws(MalformedBytes) in try input.varint() }
  }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    shard.moveReaders(of: table) { $0.take(self) }
    if let table = shard.tables[feedOf: table] { shard.tables.list(table) }
    return shard.forgetRemains(of: table)
  }
}

extension ShardCommand {
  public static func trim(_ trim: StreamTrim) -> ShardCommand { .entry(trim) }
}
