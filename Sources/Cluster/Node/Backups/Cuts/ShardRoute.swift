import Environment
import Messages

/// The way to a shard's leader. All requests of one round take the same.
struct ShardRoute {
  let leader: NodeID
  /// The node that passes requests on, because this one may not reach the leader itself.
  var relay: NodeID?

  func send(_ request: Request, from node: Node, now: Instant) {
    guard let relay else { return node.requests.ask(request, of: leader, now: now) }
    Probes.hit(.requestIsRelayed)
    node.requests.ask(
      Request(id: request.id, shard: request.shard, operation: .relay(request.encoded())), of: relay, now: now)
  }
}

/// Chooses routes. After each probe without a report a shard gets the next one: directly, then by each other replica.
struct ShardRoutes {
  private var tried: [ShardID: (leader: NodeID?, failures: Int)] = [:]

  mutating func route(to shard: ShardID, from node: Node, now: Instant) -> ShardRoute? {
    let own: NodeID = node.configuration.node
    let leader: NodeID? = node.requests.leader(of: shard, now: now)
    if tried[shard]?.leader != leader { tried[shard] = (leader, 0) }
    let others: [NodeID] = leader == own ? [] : node.requests.holders(of: shard).filter { $0 != leader && $0 != own }
    let turn: Int = tried[shard]?.failures ?? 0
    // A replica that is cut off from its leader knows none.
    guard let leader else { return others.isEmpty ? nil : ShardRoute(leader: own, relay: others[turn % others.count]) }
    let choice: Int = turn % (others.count + 1)
    return ShardRoute(leader: leader, relay: choice == 0 ? nil : others[choice - 1])
  }

  mutating func failed(_ shard: ShardID) { tried[shard, default: (nil, 0)].failures += 1 }
}
