import Bytes
import Environment
import Messages
import Raft
import Replicas
import Shards

/// Trims the streams of the shards that the node leads, by age and by size. Each log entry removes the oldest
/// records of one table. The next leader needs none of this state.
final class StreamKeeper: NodeService {
  private typealias Weights = [(table: TableID, weight: CopyTally.Weight)]
  /// A table, and the bytes that it gives up however young they are.
  private typealias Cut = (table: TableID, bytes: UInt64)

  private struct Led {
    /// ``ShardStreams/addedBytes`` at the last weighing.
    var addedBytes: UInt64
    /// The table that was looked at last.
    var turn: TableID?
    /// After a pass that found nothing to trim, the next waits until then, unless the streams exceed their bound.
    var restsUntil = Instant.zero
    /// The entry of the last slice. The next slice waits until it is applied.
    var proposed: LogIndex = 0
    /// Empty while the shard is within its bound.
    var cuts: [Cut] = []
    /// What streams keep, with the copies between their records.
    var bytes: UInt64 = 0
    var copies: [TableID: CopyTally] = [:]
    var weighedAt: Instant?
  }

  private unowned let node: Node
  private var led = LedShards<Led>()

  /// Weighing looks at every table with a stream.
  private static let weighInterval = Span.seconds(1)
  /// So many new bytes are weighed at the next tick.
  private static let weighBytes: UInt64 = 1 << 20
  /// Trimming reads what it removes. So a round cuts what was added since the last round, and at most this much more.
  private static let catchUpBytes: UInt64 = 1 << 20
  private static let rest = Span.seconds(1)

  /// The bytes that a led shard keeps for the streams of all tables, as last measured.
  func bytes(of group: GroupID) -> UInt64 { led.state(of: group)?.bytes ?? 0 }

  init(_ node: Node) { self.node = node }

  func left(_ replica: Replica, now: Instant) { led.forget(replica) }

  /// Looks at one table of each led shard that is active.
  func tick(now: Instant) {
    let bounds = node.configuration.streams
    // While the region's time is not known, nothing is too old. The shard's own time would be that of a single coordinator.
    let timeMs = node.clocks.ageTimeMs(now: now)
    led.keep(among: node.active) { $0.shard?.streams.tables.isEmpty == false }
    for replica in node.active {
      guard let shard = replica.shard, !shard.streams.tables.isEmpty, replica.isServing else { continue }
      let place = led.place(of: replica, new: Led(addedBytes: shard.streams.addedBytes))
      guard replica.raft.applied >= led[place].proposed else { continue }
      Self.weigh(&led[place], shard, bounds, now: now)
      Self.trim(&led[place], replica, shard, bounds, now: now, atMs: timeMs ?? 0)
      if led[place].weighedAt == nil { replica.keepActive() }
    }
  }

  /// Only changes count against the bound: a copy of a large table would push out all of them.
  private static func weigh(
    _ led: inout Led, _ shard: ShardMachine, _ bounds: NodeConfiguration.Streams, now: Instant
  ) {
    let added: UInt64 = shard.streams.addedBytes - min(led.addedBytes, shard.streams.addedBytes)
    let isStale: Bool = led.weighedAt.map { now.since($0) >= weighInterval } ?? true
    guard isStale || added >= weighBytes || !led.cuts.isEmpty else { return }
    led.weighedAt = now
    led.addedBytes = shard.streams.addedBytes
    var weights: Weights = []
    var copies: [TableID: CopyTally] = [:]
    led.bytes = 0
    for table in shard.streams.tables {
      guard let feed: FeedState = shard.feed(of: table) else { continue }
      let bytes: UInt64 = shard.streams.bytes(of: table)
      var tally: CopyTally = led.copies[table] ?? CopyTally()
      weights.append((table, tally.weigh(newest: bytes, of: feed)))
      copies[table] = tally
      led.bytes += bytes
    }
    led.copies = copies
    let sum: UInt64 = weights.reduce(0) { $0 + $1.weight.changes }
    let excess: UInt64 = sum - min(sum, bounds.bytesMax)
    led.cuts = cuts(of: min(excess, added + catchUpBytes), from: weights, bounds)
    if led.bytes > bounds.bytesMax { findCopies(&led, shard, weights) }
  }

  /// The tables that keep the most give up their records first. Each may keep half of an even share of the bound, so
  /// that a burst of other tables does not take its newest records.
  private static func cuts(of bytes: UInt64, from weights: Weights, _ bounds: NodeConfiguration.Streams) -> [Cut] {
    guard bytes > 0 else { return [] }
    let keptBytes: UInt64 = bounds.bytesMax / UInt64(2 * weights.count)
    var left = bytes
    var cuts: [Cut] = []
    for (table, weight) in weights.ordered(by: { $0.weight.changes > $1.weight.changes }) {
      guard left > 0, weight.changes > keptBytes else { break }
      let cut: UInt64 = min(left, weight.changes - keptBytes)
      cuts.append((table, cut))
      left -= cut
    }
    return cuts
  }

  /// Reads one slice of the table with the most unread bytes. The next tick weighs again.
  private static func findCopies(_ led: inout Led, _ shard: ShardMachine, _ weights: Weights) {
    guard let (table, weight) = weights.max(by: { $0.weight.unread < $1.weight.unread }), weight.unread > 0,
      let feed: FeedState = shard.feed(of: table)
    else { return }
    do { try led.copies[table]?.read(table, after: feed.expired, in: shard) } catch { shard.cannotRead(error) }
    led.weighedAt = nil
  }

  private static func trim(
    _ led: inout Led, _ replica: Replica, _ shard: ShardMachine, _ bounds: NodeConfiguration.Streams, now: Instant,
    atMs: UInt64
  ) {
    let tables: [TableID] = shard.streams.tables
    var cuts: [Cut] = led.cuts
    if cuts.isEmpty {
      guard led.restsUntil <= now else { return }
      cuts = [(tables.first { $0 > led.turn ?? TableID(0) } ?? tables[0], 0)]
    }
    let beforeMs = atMs > bounds.retentionMs ? atMs - bounds.retentionMs : nil
    let isFull: Bool = led.bytes > bounds.bytesMax
    for (table, bytes) in cuts {
      led.turn = table
      if table == tables.last { led.restsUntil = now + rest }
      // If the store cannot be read, its other readers report it.
      guard beforeMs != nil || isFull,
        let trim = try? shard.streams.nextTrim(of: table, beforeMs: beforeMs, excessBytes: bytes, dropsCopies: isFull),
        replica.propose(.trim(trim), isUrgent: bytes > 0)
      else { continue }
      Probes.hit(.streamGivesUpRecords)
      led.proposed = replica.raft.last.index
      // There may be more: it is looked at again.
      led.turn = TableID(table.rawValue - 1)
      led.restsUntil = .zero
    }
  }
}
