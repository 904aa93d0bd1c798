public import Bytes

/// One shard, the parent, hands the two halves of its hashes to two new shards.
///
/// ```
/// parent (u32) | first and last hash (u64, u64) | first child (u32) | phase (u8)
/// ```
public struct ShardSplit: Equatable, Sendable {
  /// Stored: never renumber.
  public enum Phase: UInt8, Comparable, Sendable {
    /// The parent serves, and its nodes copy its rows.
    case preparing = 0
    /// The children own the hashes. The parent stands still, so that each of its replicas can still make them.
    case closed = 1
    /// Each child is on a majority. The parent only hands out the changes in its feeds.
    case released = 2
    /// Nobody needs the parent any more, and its replicas are gone.
    case retired = 3
    /// The split was given up before the parent closed.
    case abandoned = 4

    public static func < (left: Phase, right: Phase) -> Bool { left.rawValue < right.rawValue }
  }

  public var parent: ShardID
  /// The parent's; at least two.
  public var hashes: ClosedRange<UInt64>
  /// It gets the lower half, and the next id the upper one. Ids are never used again, so this also names the split.
  public var firstChild: ShardID
  public var phase: Phase

  public init(parent: ShardID, hashes: ClosedRange<UInt64>, firstChild: ShardID, phase: Phase = .preparing) {
    self.parent = parent
    self.hashes = hashes
    self.firstChild = firstChild
    self.phase = phase
  }

  public var children: [ShardID] { [firstChild, ShardID(firstChild.rawValue + 1)] }

  public func hasChild(_ shard: ShardID) -> Bool { shard.rawValue &- firstChild.rawValue < 2 }

  public func hashes(of child: ShardID) -> ClosedRange<UInt64> {
    child == firstChild ? Self.halves(of: hashes).lower : Self.halves(of: hashes).upper
  }

  public static func halves(of hashes: ClosedRange<UInt64>) -> (lower: ClosedRange<UInt64>, upper: ClosedRange<UInt64>)
  {
    let middle = hashes.lowerBound + (hashes.upperBound - hashes.lowerBound) / 2
    return (hashes.lowerBound...middle, middle + 1...hashes.upperBound)
  }

  public func reaching(_ phase: Phase) -> ShardSplit {
    ShardSplit(parent: parent, hashes: hashes, firstChild: firstChild, phase: phase)
  }

  public func encode(into writer: inout ByteWriter) {
    writer.shard(parent)
    writer.u64(hashes.lowerBound)
    writer.u64(hashes.upperBound)
    writer.shard(firstChild)
    writer.u8(phase.rawValue)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    let (parent, lower, upper, child) = try (reader.shard(), reader.u64(), reader.u64(), reader.shard())
    guard let phase = Phase(rawValue: try reader.u8()), lower < upper, parent < child, child.rawValue < .max else {
      throw MalformedBytes("a split of a shard is impossible")
    }
    self.init(parent: parent, hashes: lower...upper, firstChild: child, phase: phase)
  }
}
