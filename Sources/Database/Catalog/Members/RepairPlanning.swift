public import Messages

/// A dead node stays a member. Its replicas move to other nodes, and it gets a share again when it is back.
extension ClusterMembers {
  /// Ascending.
  public var deadNodes: [NodeID] { members.filter(\.isDead).map(\.node) }

  public var replicasOnDeadNodes: Int {
    deadNodes.reduce(0) { sum, node in sum + places.count { $0.nodes.contains(node) } }
  }

  /// The members in which exactly these nodes are dead; nil if that is so already. A plan under way takes the repair over.
  public func withDead(_ nodes: [NodeID]) -> ClusterMembers? {
    var next = self
    for position in members.indices { next.members[position].isDead = nodes.contains(members[position].node) }
    guard next.members != members else { return nil }
    next.plan = plan ?? Plan(kind: .repair, node: nodeMax)
    next.goOn()
    return next
  }

  /// What becomes of a dead member's replicas, and what the operator can do. Nil for a living member.
  public func repairText(of member: Member) -> String? {
    guard member.isDead else { return nil }
    let held = places.filter { $0.nodes.contains(member.node) }
    let stranded = shardsWithoutMajority
    let planner = MovePlanner(self)
    let state =
      if held.isEmpty {
        "and other nodes hold all replicas: start it again, or drain or replace it"
      } else if held.contains(where: { stranded.contains($0.shard) }) {
        "and some of its shards have no majority to rebuild from: start it again, or see gantry cluster salvage --help"
      } else if held.contains(where: { planner.spareNode(for: member.node, $0.nodes) == nil }) {
        "and no node is free to take its replicas: start it again, replace it, or add a node"
      } else {
        "so its replicas are being rebuilt on other nodes"
      }
    return "\(member.name) counts as dead, \(state)"
  }

  /// These groups cannot change their members until a dead node is back.
  var shardsWithoutMajority: Set<ShardID> {
    let dead = deadNodes
    guard !dead.isEmpty else { return [] }
    return Set(places.filter { 2 * $0.nodes.count(where: dead.contains) >= $0.nodes.count }.map(\.shard))
  }

  /// Gives the moves that wait for a dead node another destination, where there is one.
  mutating func avoidDeadNodes() {
    let dead = deadNodes
    guard !dead.isEmpty else { return }
    for position in moves.indices {
      guard let node = dead.first(where: { waits(moves[position], for: $0) }),
        let other = alternative(to: moves[position], without: node)
      else { continue }
      moves[position] = other
    }
  }

  private func alternative(to move: Move, without node: NodeID) -> Move? {
    if let source = move.from.flatMap(member), !source.isDead, !source.isLeaving {
      return redirected(move, without: node)
    }
    // The group may have let the dead node in already, so its other replicas must be a majority.
    let holders = nodes(of: move.shard)
    guard move.to != nil, holders.count > 2 else { return nil }
    let from = holders.contains(node) ? node : move.from
    return MovePlanner(self).spareNode(for: from, holders).map { Move(shard: move.shard, from: from, to: $0) }
  }
}
