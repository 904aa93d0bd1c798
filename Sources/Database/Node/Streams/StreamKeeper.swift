import Environment
import Messages
import Raft
import Replicas
import Shards

/// Trims the streams of the shards that the node leads, by age and by size. Each log entry removes one slice of
/// records. The next leader needs none of this state.
final class StreamKeeper: NodeService {
  private struct Led {
    /// The table that was looked at last.
    var turn: TableID?
    /// After a pass that found nothing to trim, the next waits until then, unless the streams exceed their bound.
    var restsUntil = Instant.zero
    /// The entry of the last slice. The next slice waits until it is applied.
    var proposed: LogIndex = 0
    /// The table with the largest streams, and the bytes by which the shard exceeds its bound.
    var excess: (table: TableID, bytes: UInt64)?
    /// What streams keep, with the copies between their records.
    var bytes: UInt64 = 0
    var copies: [TableID: CopyTally] = [:]
    var weighedAt: Instant?
  }

  private unowned let node: Node
  private var led = LedShards<Led>()

  /// Weighing looks at every table with a stream.
  private static let weighInterval = Span.seconds(1)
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
      let place = led.place(of: replica, new: Led())
      guard replica.raft.applied >= led[place].proposed else { continue }
      Self.weigh(&led[place], shard, bounds, now: now)
      Self.trim(&led[place], replica, shard, bounds, now: now, atMs: timeMs ?? 0)
      if led[place].weighedAt == nil { replica.keepActive() }
    }
  }

  /// Beyond the bound the table that keeps the most gives up its oldest records, however young they are. Only changes
  /// count: a copy of a large table would push out all of them.
  private static func weigh(
    _ led: inout Led, _ shard: ShardMachine, _ bounds: NodeConfiguration.Streams, now: Instant
  ) {
    let isDue = led.excess != nil || led.weighedAt.map { now.since($0) >= weighInterval } ?? true
    guard isDue else { return }
    led.weighedAt = now
    var weights: [(table: TableID, weight: CopyTally.Weight)] = []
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
    let heaviest: TableID? = weights.max { $0.weight.changes < $1.weight.changes }?.table
    led.excess = sum > bounds.bytesMax ? heaviest.map { ($0, sum - bounds.bytesMax) } : nil
    if led.bytes > bounds.bytesMax { findCopies(&led, shard, weights) }
  }

  /// Reads one slice of the table with the most unread bytes. The next tick weighs again.
  private static func findCopies(
    _ led: inout Led, _ shard: ShardMachine, _ weights: [(table: TableID, weight: CopyTally.Weight)]
  ) {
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
    guard led.excess != nil || led.restsUntil <= now,
      let table = led.excess?.table ?? shard.streams.tables.first(where: { $0 > led.turn ?? TableID(0) })
        ?? shard.streams.tables.first
    else { return }
    led.turn = table
    let beforeMs = atMs > bounds.retentionMs ? atMs - bounds.retentionMs : nil
    if table == shard.streams.tables.last { led.restsUntil = now + rest }
    let isFull: Bool = led.bytes > bounds.bytesMax
    guard beforeMs != nil || isFull else { return }
    // If the store cannot be read, its other readers report it.
    guard
      let trim = try? shard.streams.nextTrim(
        of: table, beforeMs: beforeMs, excessBytes: led.excess?.bytes ?? 0, dropsCopies: isFull),
      replica.propose(.trim(trim))
    else { return }
    Probes.hit(.streamGivesUpRecords)
    led.proposed = replica.raft.last.index
    // There may be more: it is looked at again.
    led.turn = TableID(table.rawValue - 1)
    led.restsUntil = .zero
  }
}
