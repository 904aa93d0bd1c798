import Catalog
import Messages

/// The shards of a map by their ids, closed and retired ones too. Calls look here, because the map would be searched.
struct ShardDirectory {
  struct Entry {
    let hashes: ClosedRange<UInt64>
    /// The one of the region's first shards that it is or descends from.
    let root: ShardID
    let isClosed: Bool
    var nodes: [NodeID] = []

    var isRetired: Bool { isClosed && nodes.isEmpty }
  }

  private var entries: [ShardID: Entry] = [:]

  init(_ map: ShardMap?) {
    guard let map else { return }
    var roots: [ShardID: ShardID] = [:]
    for split in map.splits {
      let root = roots[split.parent] ?? split.parent
      entries[split.parent] = Entry(hashes: split.hashes, root: root, isClosed: true)
      for child in split.children { roots[child] = root }
    }
    for shard in map.closedShards { entries[shard.id]?.nodes = shard.nodes }
    for (shard, upper) in zip(map.shards, map.shards.dropFirst().map { $0.lower - 1 } + [.max]) {
      entries[shard.id] = Entry(
        hashes: shard.lower...upper, root: roots[shard.id] ?? shard.id, isClosed: false, nodes: shard.nodes)
    }
  }

  subscript(shard: ShardID) -> Entry? { entries[shard] }

  func isClosed(_ shard: ShardID) -> Bool { entries[shard]?.isClosed == true }
}
