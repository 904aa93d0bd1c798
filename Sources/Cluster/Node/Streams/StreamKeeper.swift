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
    var bytes: UInt64 = 0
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

  /// Looks at one table of each led shard.
  func tick(now: Instant) {
    let (replicas, bounds) = (node.replicas, node.configuration.streams)
    // While the region's time is not known, nothing is too old. The shard's own time would be that of a single coordinator.
    let timeMs = node.clocks.ageTimeMs(now: now)
    led.keep(replicas) { $0.shard?.streams.tables.isEmpty == false }
    for replica in replicas {
      guard let shard = replica.shard, !shard.streams.tables.isEmpty, replica.isServing else { continue }
      let place = led.place(of: replica, new: Led())
      guard replica.raft.applied >= led[place].proposed else { continue }
      Self.weigh(&led[place], shard, bounds, now: now)
      Self.trim(&led[place], replica, shard, bounds, now: now, atMs: timeMs ?? 0)
    }
  }

  /// Beyond the bound the table that keeps the most gives up its oldest records, however young they are.
  private static func weigh(
    _ led: inout Led, _ shard: ShardMachine, _ bounds: NodeConfiguration.Streams, now: Instant
  ) {
    let isDue = led.excess != nil || led.weighedAt.map { now.since($0) >= weighInterval } ?? true
    guard isDue else { return }
    led.weighedAt = now
    var heaviest: (table: TableID, bytes: UInt64)?
    var sum: UInt64 = 0
    for table in shard.streams.tables {
      let bytes = shard.streams.bytes(of: table)
      sum += bytes
      if bytes > heaviest?.bytes ?? 0 { heaviest = (table, bytes) }
    }
    led.bytes = sum
    led.excess = sum > bounds.bytesMax ? heaviest.map { ($0.table, sum - bounds.bytesMax) } : nil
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
    guard beforeMs != nil || led.excess != nil else { return }
    // If the store cannot be read, its other readers report it.
    guard let trim = try? shard.streams.nextTrim(of: table, beforeMs: beforeMs, excessBytes: led.excess?.bytes ?? 0),
      replica.propose(.trim(trim))
    else { return }
    Probes.hit(.streamGivesUpRecords)
    led.proposed = replica.raft.last.index
    // There may be more: it is looked at again.
    led.turn = TableID(table.rawValue - 1)
    led.restsUntil = .zero
  }
}
