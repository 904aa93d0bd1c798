import Environment
import Messages
import Raft
import Replicas
import Shards

/// Removes expired items of the shards that the node leads. It goes through table after table in key order, one slice of rows
/// a tick, and rests after each pass. It keeps only its place, and a new leader begins without one.
final class ExpirySweeper: NodeService {
  private struct SweepPosition {
    var group: GroupID
    var table: TableID
    var next: [UInt8]?
  }

  private unowned let node: Node
  private var place: SweepPosition?
  private var restsUntil = Instant.zero

  /// Bounds of one slice. It takes well below a millisecond, so the sweep uses at most 5 % of the node's time.
  static let rowsMax = 256
  static let bytesMax = 64 << 10
  /// From the end of a pass to the next.
  static let rest = Span.seconds(1)

  init(_ node: Node) { self.node = node }

  func tick(now: Instant) {
    guard let timeMs = node.clocks.ageTimeMs(now: now), node.log.hasRoom, now >= restsUntil else { return }
    let replicas = node.replicas
    guard let place = place ?? Self.following(nil, replicas) else { return rest(now) }
    guard let replica = replicas.first(where: { $0.group == place.group }), replica.isServing,
      let shard = replica.shard
    else { return go(to: Self.following(place, replicas), now) }
    // If the store cannot be read, its other readers report it.
    let slice = try? shard.expired(
      in: place.table, from: place.next, rowsMax: Self.rowsMax, bytesMax: Self.bytesMax, atMs: timeMs)
    for (key, item) in slice?.expired ?? [] {
      guard replica.expire(Expiry(key: key, item: item, atMs: timeMs)) else { return }
    }
    if let next = slice?.next {
      self.place = SweepPosition(group: place.group, table: place.table, next: next)
    } else {
      go(to: Self.following(place, replicas), now)
    }
  }

  private func go(to next: SweepPosition?, _ now: Instant) {
    place = next
    if next == nil { rest(now) }
  }

  private func rest(_ now: Instant) { restsUntil = now + Self.rest }

  /// The next table with a time to live after `place`, in the shards that the node leads; nil after the last.
  private static func following(_ place: SweepPosition?, _ replicas: [Replica]) -> SweepPosition? {
    for replica in replicas where replica.isServing {
      guard let shard = replica.shard, replica.group.rawValue >= place?.group.rawValue ?? 0 else { continue }
      let tables = shard.tablesWithExpiry
      let rest = replica.group == place?.group ? tables.filter { $0 > place!.table } : tables
      if let table = rest.first { return SweepPosition(group: replica.group, table: table) }
    }
    return nil
  }
}
