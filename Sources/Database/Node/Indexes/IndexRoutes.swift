import Catalog
import Messages
import Shards

/// Where the changes of index rows go, and in which lane.
///
/// The map decides only the shard. The lane must not depend on it: the children of a destination inherit one applied number
/// for each lane, so a repeated delete in another lane would remove a newer row (TRAPS 66).
struct IndexRoutes {
  var map: ShardMap
  /// The region's map before any split.
  var firstMap: ShardMap
  /// The source's ``DeleteLanes/starts``.
  var laneStarts: [UInt64]

  func shard(of row: RowKey) -> ShardID { map.shard(for: row.hash).id }

  /// After how many splits of a first shard the two rows lie in different shards; nil if they never do.
  func depth(between row: RowKey, and other: RowKey) -> Int? {
    let (low, high) = (min(row.hash, other.hash), max(row.hash, other.hash))
    guard low < high else { return nil }
    let place = firstMap.position(of: low)
    let end = place + 1 < firstMap.shards.count ? firstMap.shards[place + 1].lower - 1 : .max
    var (hashes, depth) = (firstMap.shards[place].lower...end, 0)
    while hashes.contains(high) {
      let (lower, upper) = ShardSplit.halves(of: hashes)
      hashes = lower.contains(low) ? lower : upper
      depth += 1
    }
    return depth
  }

  func usesDeleteLane(depth: Int, sequence: UInt64) -> Bool { depth < laneStarts.count && sequence > laneStarts[depth] }
}
