import Environment
public import Messages
import Shards

/// How far another region lags with one table, over the shards that this node leads.
public struct RegionLag: Equatable, Sendable {
  public var table: TableID
  public var region: String
  /// Changes that have not arrived there.
  public var changes: UInt64
  public var bytes: UInt64
  /// How old the oldest of them is, in milliseconds; 0 if there is none.
  public var ageMs: UInt64

  /// Clocks that are right may still differ by so much.
  private static let clockErrorMsMax: UInt64 = 5_000

  /// - Parameter standstill: for how long no change has arrived. It is the age of a change with a time in the future.
  init(table: TableID, region: String, waiting: ShardRegions.Waiting, wallTimeMs: UInt64?, standstill: Span) {
    self.table = table
    self.region = region
    changes = waiting.changes
    bytes = waiting.changes > 0 ? waiting.bytes : 0
    ageMs = 0
    guard let sinceMs: UInt64 = waiting.sinceMs, let wallTimeMs else { return }
    let isInFuture: Bool = sinceMs > wallTimeMs + Self.clockErrorMsMax
    ageMs = isInFuture ? standstill.nanoseconds / 1_000_000 : wallTimeMs - min(wallTimeMs, sinceMs)
  }

  mutating func add(_ other: RegionLag) {
    changes += other.changes
    bytes += other.bytes
    ageMs = max(ageMs, other.ageMs)
  }
}

/// How long changes took from the client's request to the other region's answer. Kept until they are collected.
public struct RegionDelays: Sendable {
  public struct Pair: Equatable, Sendable {
    public var table: TableID
    public var region: String
    /// Milliseconds, in no order.
    public var delaysMs: [UInt64]
  }

  public private(set) var pairs: [Pair] = []

  /// The most delays that are kept for one table and region.
  private static let countMax = 8_192

  mutating func add(_ madeAtMs: [UInt64], _ sender: RegionSender, atMs now: UInt64?) {
    guard let now, !madeAtMs.isEmpty else { return }
    let place = pairs.firstIndex { $0.table == sender.table && $0.region == sender.region } ?? pairs.count
    if place == pairs.count { pairs.append(Pair(table: sender.table, region: sender.region, delaysMs: [])) }
    guard pairs[place].delaysMs.count + madeAtMs.count <= Self.countMax else { return }
    pairs[place].delaysMs += madeAtMs.map { now - min(now, $0) }
  }
}
