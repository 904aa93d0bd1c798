public import Bytes
public import Messages

/// How far the changes of a table's feed have arrived in another region: an entry of the source's log, so that the next
/// leader goes on there.
public struct RegionAdvance: ShardEntry, Equatable {
  public static let kind: UInt8 = 22
  public static let changesItems = false
  public static let isForeseen = true

  /// The newest change that a shard of the region has taken.
  public struct Reached: Equatable, Sendable {
    public var shard: ShardID
    public var sequence: UInt64

    public init(shard: ShardID, sequence: UInt64) {
      self.shard = shard
      self.sequence = sequence
    }

    func encode(into writer: inout ByteWriter) {
      writer.shard(shard)
      writer.varint(sequence)
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
      shard = try reader.shard()
      sequence = try reader.varint()
    }
  }

  public var table: TableID
  public var region: String
  /// Every change up to here has arrived.
  public var through: UInt64
  /// Of every shard of the region that took something, ascending.
  public var reached: [Reached]

  public init(table: TableID, region: String, through: UInt64, reached: [Reached]) {
    self.table = table
    self.region = region
    self.through = through
    self.reached = reached
  }

  /// ```
  /// table (u32) | region (string) | through (varint) | reached (array): shard (u32), sequence (varint)
  /// ```
  public func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.string(region)
    writer.varint(through)
    writer.array(reached) { $1.encode(into: &$0) }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    table = try reader.table()
    region = try reader.string()
    through = try reader.varint()
    reached = try reader.array { (input) throws(MalformedBytes) in try Reached(from: &input) }
  }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    shard.moveReaders(of: table) { $0.advance(self) }
    return nil
  }
}

extension ShardCommand {
  public static func regionAdvance(_ advance: RegionAdvance) -> ShardCommand { .entry(advance) }
}
