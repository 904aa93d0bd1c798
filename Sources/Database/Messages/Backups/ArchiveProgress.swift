public import Bytes

/// Names one archive of a table in the object store. It is random, so no other table or cluster has it (TRAPS 41).
public struct ArchiveID: Hashable, Sendable {
  /// 32 hexadecimal digits.
  public var text: String

  public init(_ text: String) { self.text = text }
}

/// What a shard does for an archive. It only goes forward. The raw values are stored.
public enum ArchiveDuty: UInt8, Sendable {
  case run = 1
  /// The table is being dropped and takes no more writes (TRAPS 39).
  case close = 2
  case stop = 3

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    guard let duty: ArchiveDuty = ArchiveDuty(rawValue: try reader.u8()) else {
      throw MalformedBytes("an unknown duty of an archive")
    }
    self = duty
  }
}

/// A complete copy of a table's items in one shard. Writes go on while it is read, so each item in it is as it was at some
/// place of the feed from `since` to `through`.
///
/// ```
/// name (string) | since | through | items | bytes | time (all varint)
/// ```
public struct ArchiveBase: Equatable, Sendable {
  /// The object that lists its slices.
  public var name: String
  public var since: UInt64
  public var through: UInt64
  public var size: TableSize
  public var atMs: UInt64

  public init(name: String, since: UInt64, through: UInt64, size: TableSize, atMs: UInt64) {
    self.name = name
    self.since = since
    self.through = through
    self.size = size
    self.atMs = atMs
  }

  public func encode(into writer: inout ByteWriter) {
    writer.string(name)
    writer.varint(since)
    writer.varint(through)
    size.encode(into: &writer)
    writer.varint(atMs)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    try self.init(
      name: reader.string(), since: reader.varint(), through: reader.varint(), size: TableSize(from: &reader),
      atMs: reader.varint())
  }
}

/// How much of a table's feed one shard has archived. It is part of the shard's replicated state.
///
/// ```
/// id (string) | number (varint) | duty (u8) | start | cursor | cursor bytes | bytes since the base (all varint) |
/// first base? | newest base?
/// ```
public struct ArchiveProgress: Equatable, Sendable {
  public var id: ArchiveID
  /// A later archive of the table has a higher one.
  public var number: UInt64
  public var duty: ArchiveDuty
  /// The store has every change above `start` and up to `cursor`: the chain. A gap begins a new chain.
  /// A child goes on with its parent's chain, whose last changes the parent may still be storing.
  public var start: UInt64
  public var cursor: UInt64
  /// What the feed's records up to the cursor weigh.
  public var cursorBytes: UInt64
  /// What a restore reads beside the newest base, roughly.
  public var bytesSinceBase: UInt64 = 0
  /// The chain's first base. Until it is complete, changes keep their old images.
  public var firstBase: ArchiveBase?
  public var newestBase: ArchiveBase?

  public init(id: ArchiveID, number: UInt64, duty: ArchiveDuty, start: UInt64, startBytes: UInt64) {
    self.id = id
    self.number = number
    self.duty = duty
    self.start = start
    cursor = start
    cursorBytes = startBytes
  }

  public func encode(into writer: inout ByteWriter) {
    writer.string(id.text)
    writer.varint(number)
    writer.u8(duty.rawValue)
    for value: UInt64 in [start, cursor, cursorBytes, bytesSinceBase] { writer.varint(value) }
    writer.optional(firstBase) { $1.encode(into: &$0) }
    writer.optional(newestBase) { $1.encode(into: &$0) }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    id = ArchiveID(try reader.string())
    number = try reader.varint()
    duty = try ArchiveDuty(from: &reader)
    start = try reader.varint()
    cursor = try reader.varint()
    cursorBytes = try reader.varint()
    bytesSinceBase = try reader.varint()
    firstBase = try reader.optional { (input) throws(MalformedBytes) in try ArchiveBase(from: &input) }
    newestBase = try reader.optional { (input) throws(MalformedBytes) in try ArchiveBase(from: &input) }
  }
}
