import Bytes
public import Messages

/// Why a change of the members is refused, for whoever asked.
public struct MemberRefusal: Error, Equatable, Sendable {
  public var text: String

  public init(_ text: String) { self.text = text }

  public init(unreadable what: String) { text = "the \(what) cannot be read" }
}

/// What is asked of the metadata group.
public enum MemberRequest: Equatable, Sendable {
  case add(Member)
  case drain(NodeID)
  case replace(NodeID, by: Member)
  case split(ShardID)
}

/// How a change of the members goes on, step by step. Asking for the same once more changes nothing.
extension ClusterMembers {
  /// The members as the request makes them; the same where it was made before.
  public func changed(by request: MemberRequest, in map: ShardMap? = nil) throws(MemberRefusal) -> ClusterMembers {
    switch request {
    case .split(let shard):
      if let map { try splitting(shard, in: map) } else { throw MemberRefusal(unreadable: "shard map") }
    case .add(let member): try adding(member)
    case .drain(let node): try leaving(node, plan: Plan(kind: .drain, node: node), with: nil)
    case .replace(let node, let member):
      try leaving(node, plan: Plan(kind: .replace, node: node, replacement: member.node), with: member)
    }
  }

  /// The members once the move under way has ended; the next one follows, or the plan is done.
  public func moved() -> ClusterMembers {
    guard let move, let position = places.firstIndex(where: { $0.shard == move.shard }) else { return self }
    var next = self
    next.places[position].nodes = target(of: move.shard)
    next.plan?.moved += 1
    next.goOn()
    return next
  }

  /// The members with the zones that `named` has for those without one. Nil if there are none, or during a change.
  public func zoned(like named: [Member]) -> ClusterMembers? {
    guard plan == nil else { return nil }
    var next: ClusterMembers = self
    var first: NodeID?
    for position: Int in members.indices where members[position].zone.isEmpty {
      let node: NodeID = members[position].node
      guard let zone: String = named.first(where: { $0.node == node })?.zone, !zone.isEmpty else { continue }
      next.members[position].zone = zone
      first = first ?? node
    }
    guard let first else { return nil }
    next.spread(for: first)
    return next
  }

  /// Replicas that are still to be moved, the one on its way included.
  public var movesLeft: Int {
    var state = self
    var count = 0
    // Each move brings the plan on; the bound is for a state that no plan made.
    while state.move != nil, count < places.count * (members.count + 1) {
      state = state.moved()
      count += 1
    }
    return count
  }

  // MARK: Requests

  private func adding(_ member: Member) throws(MemberRefusal) -> ClusterMembers {
    if let position = members.firstIndex(where: { $0.node == member.node }), members[position].name == member.name,
      !members[position].isLeaving
    {
      let hasNewZone: Bool = !member.zone.isEmpty && member.zone != members[position].zone
      var next: ClusterMembers = try correcting(position, address: member.address)
      guard hasNewZone else { return next }
      try checkIdle()
      next.version = version
      next.members[position].zone = member.zone
      next.spread(for: member.node)
      return next
    }
    try checkIdle()
    var next = self
    try next.take(member)
    next.plan = Plan(kind: .add, node: member.node)
    next.goOn()
    return next
  }

  private func correcting(_ position: Int, address: String) throws(MemberRefusal) -> ClusterMembers {
    guard members[position].address != address else { return self }
    try checkFree(address)
    var next = self
    next.members[position].address = address
    next.version += 1
    return next
  }

  private func leaving(_ node: NodeID, plan: Plan, with member: Member?) throws(MemberRefusal) -> ClusterMembers {
    if let current = self.plan, current.kind == plan.kind, current.node == node, current.replacement == plan.replacement
    {
      return self
    }
    guard let position = members.firstIndex(where: { $0.node == node }) else {
      guard node <= nodeMax else { throw MemberRefusal("there is no node \(node.rawValue)") }
      // It has left, so a repeated request is done. But it may have left without this replacement.
      guard let member, member.node > nodeMax else { return self }
      return try adding(member)
    }
    // What waits for a node that does not come, or died on the way, can be ended.
    let givesUp = move?.to == node && !members[position].isLeaving
    if !givesUp { try checkIdle() }
    var next = self
    if let member { try next.take(member) }
    let name = members[position].name
    guard let leaver = next.members.firstIndex(where: { $0.node == node }) else { return self }
    next.members[leaver].isLeaving = true
    let staying = next.members.filter { !$0.isLeaving }.count
    let replicas = places.map(\.nodes.count).max() ?? 0
    guard staying >= replicas else {
      throw MemberRefusal(
        "if \(name) leaves, only \(staying) nodes would be left for \(replicas) replicas of each shard: "
          + "add a node first, or replace \(name)")
    }
    next.plan = plan
    if givesUp, let move {
      next.move = next.redirected(move)
      next.version += 1
    } else {
      next.goOn()
    }
    return next
  }

  /// What takes the place of a move whose destination is given up. The group may have let the new replica in by now, so
  /// it has to move back. A source that is leaving may be dead and could not take it: then it goes to a third node.
  private func redirected(_ move: Move) -> Move {
    let holders: [NodeID] = nodes(of: move.shard)
    guard member(move.from)?.isLeaving == true, let third: NodeID = destination(of: move.from, holders) else {
      return Move(shard: move.shard, from: move.to, to: move.from)
    }
    return Move(shard: move.shard, from: holders.contains(move.from) ? move.from : move.to, to: third)
  }

  private func checkIdle() throws(MemberRefusal) {
    guard let plan else { return }
    let name = member(plan.node)?.name ?? "node \(plan.node.rawValue)"
    let what =
      switch plan.kind {
      case .add: "added"
      case .drain: "drained"
      case .replace: "replaced"
      case .spread: "given its zone"
      }
    let target: String = move.flatMap { member($0.to) }.map { "; if \($0.name) is lost, drain or replace it" } ?? ""
    let left: String = movesLeft == 1 ? "1 replica is" : "\(movesLeft) replicas are"
    throw MemberRefusal("\(name) is being \(what): one change at a time; \(left) still to move\(target)")
  }

  private mutating func take(_ member: Member) throws(MemberRefusal) {
    guard member.node > nodeMax else {
      throw MemberRefusal("a node had the number \(member.node.rawValue) already: take one above \(nodeMax.rawValue)")
    }
    guard !members.contains(where: { $0.name == member.name }) else {
      throw MemberRefusal("there is a node named \(member.name)")
    }
    try checkFree(member.address)
    members.append(member)
    nodeMax = member.node
  }

  private func checkFree(_ address: String) throws(MemberRefusal) {
    guard let other = members.first(where: { $0.address == address && !address.isEmpty }) else { return }
    throw MemberRefusal("\(other.name) has the address \(address)")
  }

  // MARK: Steps

  private mutating func spread(for node: NodeID) {
    plan = Plan(kind: .spread, node: node)
    goOn()
  }

  private mutating func goOn() {
    version += 1
    move = nextMove()
    guard move == nil else { return }
    plan = nil
    members.removeAll { $0.isLeaving }
  }

  /// What leaves goes first. Then replicas that share a zone move apart. Then whoever has two replicas more than another
  /// gives one away.
  private func nextMove() -> Move? {
    let staying = members.filter { !$0.isLeaving }.map(\.node)
    let leaving = members.filter { $0.isLeaving }.map(\.node)
    // The metadata group last: it is the one that drives the rest.
    let ordered = places.filter { $0.shard != .metadata } + places.filter { $0.shard == .metadata }
    for place in ordered {
      guard let from = place.nodes.first(where: { leaving.contains($0) }) else { continue }
      guard let to = destination(of: from, place.nodes) else { continue }
      return Move(shard: place.shard, from: from, to: to)
    }
    return spreadingMove(ordered) ?? balancingMove(staying, ordered)
  }

  /// Where a node's replica goes: into a zone with the fewest other replicas of the group. There it goes to the
  /// replacement, else to the emptiest node.
  private func destination(of from: NodeID, _ holders: [NodeID]) -> NodeID? {
    let free: [NodeID] = members.filter { !$0.isLeaving && !holders.contains($0.node) }.map(\.node)
    let least: Int? = free.map { neighbours(of: $0, among: holders, but: from) }.min()
    let best: [NodeID] = free.filter { neighbours(of: $0, among: holders, but: from) == least }
    return best.first { $0 == plan?.replacement } ?? fewest(among: best)
  }

  /// Each such move lowers the number of pairs of replicas that share a zone, and no other move of a plan's end raises it.
  private func spreadingMove(_ ordered: [GroupNodes]) -> Move? {
    for place: GroupNodes in ordered {
      let crowded: [NodeID] = place.nodes.filter { neighbours(of: $0, among: place.nodes, but: $0) > 0 }
      for from: NodeID in fullestFirst(crowded) {
        guard let to: NodeID = destination(of: from, place.nodes), crowding(from, to, place) < 0 else { continue }
        return Move(shard: place.shard, from: from, to: to)
      }
    }
    return nil
  }

  private func balancingMove(_ staying: [NodeID], _ ordered: [GroupNodes]) -> Move? {
    let givers: [NodeID] = fullestFirst(staying)
    // Zones may keep the emptiest node from taking more.
    for to: NodeID in staying.ordered(by: { (count(on: $0), $0) < (count(on: $1), $1) }) {
      for from: NodeID in givers where count(on: from) > count(on: to) + 1 {
        let place: GroupNodes? = ordered.first {
          $0.nodes.contains(from) && !$0.nodes.contains(to) && crowding(from, to, $0) <= 0
        }
        if let place { return Move(shard: place.shard, from: from, to: to) }
      }
    }
    return nil
  }

  /// Of equals the lowest number is first.
  private func fullestFirst(_ nodes: [NodeID]) -> [NodeID] {
    nodes.ordered { (count(on: $1), $0) < (count(on: $0), $1) }
  }

  /// How many more replicas of its group a replica has in its zone after a move than before.
  private func crowding(_ from: NodeID, _ to: NodeID, _ place: GroupNodes) -> Int {
    neighbours(of: to, among: place.nodes, but: from) - neighbours(of: from, among: place.nodes, but: from)
  }

  private func count(on node: NodeID) -> Int { places.count { $0.nodes.contains(node) } }

  private func fewest(among nodes: [NodeID]) -> NodeID? { nodes.min { (count(on: $0), $0) < (count(on: $1), $1) } }
}
