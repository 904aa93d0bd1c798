public import Bytes
public import Messages
public import Raft

/// The shard owns no hashes from this entry on. Its children begin with its state here.
///
/// ```
/// split | founders (array of u64) | time (varint)
/// ```
public struct CloseShard: ShardEntry {
  public static let kind: UInt8 = 120
  public static let changesItems = false

  public var split: ShardSplit
  /// The parent's voters. They are the first voters of each child (TRAPS 48).
  public var founders: [ReplicaID]
  /// The region's time. That of a shard stands still while nobody writes.
  public var atMs: UInt64

  public init(_ split: ShardSplit, founders: [ReplicaID], atMs: UInt64) {
    self.split = split
    self.founders = founders
    self.atMs = atMs
  }

  public func encode(into writer: inout ByteWriter) {
    split.encode(into: &writer)
    writer.array(founders) { $0.u64($1.rawValue) }
    writer.varint(atMs)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    split = try ShardSplit(from: &reader)
    founders = try reader.array { (input) throws(MalformedBytes) in ReplicaID(try input.u64()) }
    atMs = try reader.varint()
  }

  public func proposed(to shard: ShardMachine, at index: LogIndex) { shard.stage = .closing }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    shard.splitting.close(self, at: moment)
    return nil
  }
}

/// The other steps of a split.
///
/// ```
/// step (u8) | first child (u32)
/// ```
public struct SplitStep: ShardEntry {
  public static let kind: UInt8 = 121
  public static let changesItems = false
  public static let usesReserve = true

  /// Stored: never renumber.
  public enum Step: UInt8, Sendable {
    case abandon = 1
    case release, empty
  }

  public var step: Step
  public var firstChild: ShardID

  public init(_ step: Step, of split: ShardSplit) {
    self.step = step
    firstChild = split.firstChild
  }

  public func encode(into writer: inout ByteWriter) {
    writer.u8(step.rawValue)
    writer.shard(firstChild)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    guard let step = Step(rawValue: try reader.u8()) else { throw MalformedBytes("an unknown step of a split") }
    self.step = step
    firstChild = try reader.shard()
  }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    switch step {
    case .abandon: shard.splitting.abandon(firstChild)
    case .release: shard.splitting.release()
    case .empty: return shard.splitting.empty()
    }
    return nil
  }
}
