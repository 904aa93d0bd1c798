import Environment
import Messages

/// Chooses the routes of a round. After each probe without a report a shard gets the next one: directly, then by each other
/// replica.
struct ShardRoutes {
  private var tried: [ShardID: (leader: NodeID?, failures: Int)] = [:]
  /// Shards whose last route was a guess.
  private var guessed: Set<ShardID> = []

  mutating func route(to shard: ShardID, from node: Node, now: Instant) -> ShardRoute? {
    let leader: NodeID? = node.requests.leader(of: shard, now: now)
    // A guess follows each silence, and may only name the silent leader again. So that leader's count must outlast it.
    guard !node.requests.guessesLeader(of: shard) else {
      guessed.insert(shard)
      return leader.map { ShardRoute(peer: $0) }
    }
    guessed.remove(shard)
    if tried[shard]?.leader != leader { tried[shard] = (leader, 0) }
    let turn: Int = tried[shard]?.failures ?? 0
    // A replica that is cut off from its leader knows none.
    guard let leader else { return node.requests.relay(to: nil, of: shard, turn: turn) }
    let choice: Int = turn % (node.requests.relays(to: leader, of: shard).count + 1)
    return choice == 0 ? ShardRoute(peer: leader) : node.requests.relay(to: leader, of: shard, turn: choice - 1)
  }

  mutating func failed(_ shard: ShardID) {
    if !guessed.contains(shard) { tried[shard, default: (nil, 0)].failures += 1 }
  }
}
