import Environment
import Messages
import Raft
import Replicas
import Shards
import Store

/// Removes expired items of the shards that the node leads, and has their expiry indexes filled. Once a second it lists
/// the tables that have work. They then take turns, one slice each.
final class ExpirySweeper: NodeService {
  private struct ShardTable: Hashable {
    var group: GroupID
    var table: TableID
  }

  private struct Sweep {
    let place: ShardTable
    /// The entry that fills the index further. One at a time is under way.
    var filling = LogPosition.zero
    /// Where a scan without the index goes on.
    var next: [UInt8]?
  }

  private unowned let node: Node
  private var sweeps: ArraySlice<Sweep> = []
  private var listsAt = Instant.zero

  /// Bounds of one slice.
  static let rowsMax = 256
  static let bytesMax = 256 << 10
  /// A tick ends after so many slices, or after one that leaves work.
  private static let slicesMax = 8
  private static let listInterval = Span.seconds(1)

  init(_ node: Node) { self.node = node }

  func tick(now: Instant) {
    guard now >= listsAt || !sweeps.isEmpty, node.log.hasRoom, let timeMs = node.clocks.ageTimeMs(now: now) else {
      return
    }
    if now >= listsAt {
      listsAt = now + Self.listInterval
      list(dueMs: dueMs(at: timeMs))
    }
    for _ in 0..<Self.slicesMax {
      guard var sweep = sweeps.popFirst() else { return }
      // If the store cannot be read, its other readers report it.
      if (try? advance(&sweep, atMs: timeMs)) == true { return sweeps.append(sweep) }
    }
  }

  /// The items that had expired by this time are to go.
  private func dueMs(at timeMs: UInt64) -> UInt64 { timeMs - min(timeMs, node.configuration.expiryDelayMs) }

  private func list(dueMs: UInt64) {
    let listed = Set(sweeps.map(\.place))
    for replica in node.replicas {
      for table in replica.shard?.tablesToSweep(atMs: dueMs, asLeader: replica.isServing) ?? [] {
        let place = ShardTable(group: replica.group, table: table)
        if !listed.contains(place) { sweeps.append(Sweep(place: place)) }
      }
    }
  }

  /// True if work is left.
  private func advance(_ sweep: inout Sweep, atMs: UInt64) throws -> Bool {
    guard let replica = node.replica(sweep.place.group), let shard = replica.shard, shard.stage < .closing,
      !replica.isSwitching
    else { return false }
    let table = sweep.place.table
    let dueMs = dueMs(at: atMs)
    guard replica.isServing else {
      // A follower passes the deleted rows as they come. Else it would pass them all at once when it becomes the leader.
      _ = try shard.due(in: table, rowsMax: 0, bytesMax: 0, atMs: dueMs)
      return false
    }
    let lacksIndex = shard.lacksExpiryIndex(table)
    let scans = lacksIndex && !fill(&sweep, replica)
    let slice =
      try scans
      ? shard.expired(in: table, from: sweep.next, rowsMax: Self.rowsMax, bytesMax: Self.bytesMax, atMs: dueMs)
      : shard.due(in: table, rowsMax: Self.rowsMax, bytesMax: Self.bytesMax, atMs: dueMs)
    guard slice.expired.allSatisfy({ replica.expire(Expiry(key: $0.key, item: $0.item, atMs: atMs)) }) else {
      return true
    }
    if scans { sweep.next = slice.next }
    return slice.next != nil || lacksIndex && !scans
  }

  /// False if the index cannot grow now.
  private func fill(_ sweep: inout Sweep, _ replica: Replica) -> Bool {
    if replica.awaits(sweep.filling) { return true }
    guard replica.propose(.entry(FillExpiryIndex(table: sweep.place.table))) else { return false }
    sweep.filling = replica.raft.last
    return true
  }
}
