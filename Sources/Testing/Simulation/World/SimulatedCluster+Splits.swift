public import Catalog
internal import Environment
public import Messages
internal import Node

extension SimulatedCluster {
  /// The newest map that a running node knows.
  public var shardMap: ShardMap {
    var map = ShardMap.initial(shards: options.shards, nodes: nodeIDs, replication: options.replication)
    if let members { map.follow(members) }
    return map
  }

  /// Asks for a split, as an operator does.
  public func split(_ shard: ShardID) { ask(.split(shard)) { true } }

  /// Splits a shard and runs until its parent is released. False if that takes more than 30 s.
  public func splitAndWait(_ shard: ShardID) -> Bool {
    split(shard)
    return run(for: .seconds(30)) { members?.splits.contains { $0.parent == shard && $0.phase >= .released } == true }
  }

  /// Asks the nodes in turn until one accepts.
  func ask(_ request: MemberRequest, turn: Int = 0, while isWanted: @escaping () -> Bool) {
    guard isWanted() else { return }
    let again = { [unowned self] in
      schedule(after: .milliseconds(50)) { [unowned self] in ask(request, turn: turn + 1, while: isWanted) }
    }
    let accepted: [Answer] = [.done, .catalogOutcome(CatalogOutcome.done.encode())]
    visit(
      nodeIDs[turn % nodeIDs.count], .metadata, .changeMembers(request.encode()),
      answered: { if !accepted.contains($0) { again() } }, lost: again)
  }

  /// The shard itself while it is open, else the open one that has its lowest hash.
  func heir(of shard: ShardID) -> ShardID {
    let map = shardMap
    return map.split(of: shard).map { map.shard(for: $0.hashes.lowerBound).id } ?? shard
  }
}
