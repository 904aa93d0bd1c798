import Bytes
import Catalog
import Messages
import Replicas
import Shards

/// The newest surviving replica of a shard that has items: an open one, or a parent that was not emptied yet.
struct SurvivingShard {
  let node: String
  let machine: ShardMachine
  let hashes: ClosedRange<UInt64>
  let newestChangeMs: UInt64

  init?(_ replica: Replica, on node: String) {
    guard let shard = replica.shard, shard.damage == nil, shard.stage < .emptied,
      let hashes = shard.range ?? shard.splitting.closure?.entry.split.hashes
    else { return nil }
    (self.node, machine, self.hashes, newestChangeMs) = (node, shard, hashes, replica.timeMs)
  }
}

/// The shards of a salvaged region. They follow from the survivors' ranges, since the catalog may be older or newer.
///
/// Each hash comes from the youngest shard that has it. So a parent stands in for a child that no survivor has made.
struct SalvagedLayout {
  /// Ascending by hash.
  private(set) var shards: [(id: ShardID, hashes: ClosedRange<UInt64>, source: SurvivingShard)] = []
  private var splits: [ShardSplit] = []
  private var childMax: ShardID
  private let known: ClusterMembers

  /// - Parameter known: the newest members. They give children their old ids.
  init(_ survivors: [SurvivingShard], first: ShardMap, known: ClusterMembers) throws(NodeFailure) {
    self.known = known
    childMax = max(known.childMax, ShardID(UInt32(first.shards.count)))
    for shard in first.shards {
      if let hashes = first.range(of: shard.id) { try add(shard.id, hashes, from: survivors, ancestor: nil) }
    }
  }

  private mutating func add(
    _ id: ShardID, _ hashes: ClosedRange<UInt64>, from survivors: [SurvivingShard], ancestor: SurvivingShard?
  ) throws(NodeFailure) {
    let source = survivors.first { $0.hashes == hashes } ?? ancestor
    let descendants = survivors.filter { $0.hashes != hashes && $0.hashes.clamped(to: hashes) == $0.hashes }
    guard !descendants.isEmpty else {
      guard let source else { throw .noCopy(of: [id]) }
      return shards.append((id, hashes, source))
    }
    let firstChild = known.splits.first { $0.parent == id }?.firstChild ?? ShardID(childMax.rawValue + 1)
    let split = ShardSplit(parent: id, hashes: hashes, firstChild: firstChild, phase: .retired)
    splits.append(split)
    childMax = max(childMax, split.children[1])
    for child in split.children { try add(child, split.hashes(of: child), from: descendants, ancestor: source) }
  }

  /// Places the groups as in a new cluster of the region's nodes.
  func placed(in region: NodeConfiguration) -> (members: ClusterMembers, map: ShardMap) {
    func nodes(_ position: Int) -> [NodeID] {
      ShardMap.placement(position, nodes: region.nodes, replication: known.replication)
    }
    var map = ShardMap(
      shards: shards.enumerated().map { Shard(id: $1.id, lower: $1.hashes.lowerBound, nodes: nodes($0)) })
    // Without zones: the first leader enters them, and moves replicas apart.
    let all = region.nodes.map { node in
      let named = region.members.first { $0.node == node }
      return Member(node: node, name: named?.name ?? "\(node.rawValue)", address: named?.address ?? "")
    }
    var members = ClusterMembers(first: all, metadata: nodes(0), map: map)
    members.splits = splits.ordered { $0.firstChild < $1.firstChild }
    members.childMax = splits.isEmpty ? known.childMax : childMax
    members.isExtended = known.isExtended || !splits.isEmpty
    map.follow(members)
    return (members, map)
  }
}
