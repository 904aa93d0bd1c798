import Bytes
public import Catalog
import Environment
public import Messages
import Raft
import Replicas

/// Adds and removes this node's replicas according to the cluster's list of members. On the leader of the metadata
/// group it also distributes that list and moves replicas (``MemberMover``).
final class MemberService: NodeService {
  unowned let node: Node
  private var mover: MemberMover
  private var zonesAt: Instant = .zero
  /// The last change that this node proposed. Members are made from the last ones, so requests wait until it is applied.
  private var proposed = LogPosition.zero
  private var waiting: [(change: [UInt8], id: UInt64, to: ReplyTo)] = []
  private var balanceAt = Instant.zero
  private var balancedVersion: UInt64 = 0
  /// The groups that the members of that version place on this node.
  private var wanted: (version: UInt64, groups: [GroupID]) = (0, [])

  private static let waitingMax = 64
  /// Children spread only after so long without a split. Another split may follow, and would wait for the move.
  private static let balanceDelay = Span.seconds(1)

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    mover = MemberMover(numbers: RequestNumbers(of: .members, from: firstRequest >> 1))
  }

  /// The newest members that the node was told of; nil until the first change.
  var current: ClusterMembers? { node.identity.current?.members }

  private var configuration: NodeConfiguration { node.configuration }

  func linkUp(_ node: NodeID) { mover.forget(node) }

  func linkDown(_ node: NodeID) { mover.forget(node) }

  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    switch request.operation {
    case .assign(let bytes): node.answer(to, assign(bytes))
    case .changeMembers where waiting.count >= Self.waitingMax: node.answer(to, .refused(.overloaded))
    case .changeMembers(let bytes):
      waiting.append((bytes, request.id, to))
      takeWaiting(now: now)
    default: return false
    }
    return true
  }

  // MARK: What the node is told

  private func assign(_ bytes: [UInt8]) -> Answer {
    guard let told = try? ClusterMembers(bytes) else { return .refused(.failed("The members cannot be read.")) }
    return adopt(told) ? .done : .refused(.overloaded)
  }

  /// A version that is not newer changes nothing: a leader that was deposed may tell an older one late.
  ///
  /// - Returns: false while the node does not know its part yet.
  private func adopt(_ told: ClusterMembers) -> Bool {
    guard node.identity.exists else { return false }
    guard told.version > current?.version ?? 0 else { return true }
    node.identity.change { $0.members = told }
    node.losses.found { told.holders(of: $0.shard) }
    return true
  }

  func tick(now: Instant) {
    if let catalog: Catalog = node.catalog {
      // A node that was never told may be replaying old entries, whose members lack today's nodes.
      if let members = catalog.members, current != nil || leads { _ = adopt(members) }
    }
    move(now: now)
    recordZones(now: now)
    followGroups(now: now)
  }

  private func followGroups(now: Instant) {
    guard let current,
      current.version != wanted.version || !node.losses.lost.isEmpty || node.replicas.count != wanted.groups.count,
      current.member(configuration.node) != nil
    else { return }
    if current.version != wanted.version {
      wanted = (current.version, groupsToKeep(current).map { GroupID($0) })
    }
    node.losses.follow(wanted.groups, now: now)
  }

  /// A move may have got another destination because this node was dead. If the node was a voter by then, its group may need it
  /// until that move ends.
  private func groupsToKeep(_ members: ClusterMembers) -> [ShardID] {
    let placed = members.groups(on: configuration.node)
    guard configuration.repairAfter != nil else { return placed }
    let moving = members.moves.map(\.shard).filter { node.replica(GroupID($0)) != nil && !placed.contains($0) }
    return (placed + moving).ordered()
  }

  // MARK: As leader of the metadata group

  private var leads: Bool { node.replica(.metadata)?.isServing == true }

  /// Whether a change of this leader is not applied yet.
  var isChanging: Bool { node.replica(.metadata)?.awaits(proposed) == true }

  /// Whether that node has confirmed the newest members to this leader.
  func hasTold(_ peer: NodeID) -> Bool { current.map { mover.hasTold(peer, $0) } ?? false }

  func follow(_ output: ReplicaOutput, now: Instant) { takeWaiting(now: now) }

  private func takeWaiting(now: Instant) {
    while !waiting.isEmpty, !isChanging {
      let (bytes, id, to) = waiting.removeFirst()
      change(bytes, id: id, to: to, now: now)
    }
  }

  private func move(now: Instant) {
    guard leads, let members = node.catalog?.members else { return mover.reset() }
    ask(mover.next(members, leaderOf: { node.replica(GroupID($0))?.leader }, now: now), members, now: now)
    guard !isChanging else { return }
    if mover.ended.isEmpty { balance(members, now: now) } else { propose(members.moved(mover.ended), now: now) }
  }

  /// Spreads the children of splits while all living nodes answer. A move to a silent one would keep its shard from splitting.
  private func balance(_ members: ClusterMembers, now: Instant) {
    guard members.version != balancedVersion, members.plan == nil, !members.splits.isEmpty else { return }
    if !members.splitsUnderWay.isEmpty { balanceAt = now + Self.balanceDelay }
    guard now >= balanceAt, mover.hasToldAll(members) else { return }
    if let next = members.balanced() { propose(next, now: now) } else { balancedVersion = members.version }
  }

  /// Puts the zones of the settings into the members. The first replicas are placed without regard to zones, so this
  /// spreads those of a new cluster as it does those of a cluster that gets zones later.
  private func recordZones(now: Instant) {
    guard now >= zonesAt, !isChanging, configuration.members.contains(where: { !$0.zone.isEmpty }),
      let metadata: Replica = node.replica(.metadata), metadata.isServing,
      let catalog: Catalog = metadata.catalog?.catalog,
      let members: ClusterMembers = changeable(catalog)
    else { return }
    zonesAt = now + .seconds(1)
    if let next: ClusterMembers = members.zoned(like: configuration.members) { propose(next, now: now) }
  }

  /// Only while not ``isChanging``.
  func propose(_ next: ClusterMembers, id: UInt64 = RequestNumbers.unheard, to: ReplyTo? = nil, now: Instant) {
    let command = CatalogCommand.changeMembers(next).encode()
    node.submit(Request(id: id, shard: .metadata, operation: .catalogCommand(command)), to: to ?? .local(id), now: now)
    proposed = node.replica(.metadata)?.raft.last ?? .zero
    node.wantsTurn = true
  }

  private func ask(_ questions: [MemberMover.Question], _ members: ClusterMembers, now: Instant) {
    lazy var encoded = members.encode()
    for question in questions {
      let request: Request
      switch question.work {
      case .assign: request = Request(id: question.id, shard: .metadata, operation: .assign(encoded))
      case .place(let move):
        let operation = Operation.placeReplicas(members.target(of: move.shard), version: members.version)
        request = Request(id: question.id, shard: move.shard, operation: operation)
      }
      node.requests.ask(request, of: question.node, now: now)
    }
  }

  let asker: RequestNumbers.Asker? = .members

  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    mover.answered(response.id, response.answer, by: peer.node, now: now)
  }

  /// The leader computes the new list of members, and proposes the whole list.
  private func change(_ bytes: [UInt8], id: UInt64, to: ReplyTo, now: Instant) {
    guard let metadata = node.replica(.metadata), metadata.isServing, let catalog = metadata.catalog?.catalog else {
      return node.answer(to, .refused(.notLeader(leader: node.replica(.metadata)?.leader)))
    }
    do throws(MemberRefusal) {
      guard let asked = try? MemberRequest(bytes) else { throw MemberRefusal(unreadable: "change of members") }
      guard let current = changeable(catalog) else { throw MemberRefusal(unreadable: "shard map") }
      let next = try current.changed(by: asked, in: catalog.shardMap)
      guard next.version != current.version else { return node.answer(to, .done) }
      try check(next, after: current)
      let name = current.member(configuration.node)?.name ?? "the leader"
      try configuration.fileBudget?.check(asked, from: current, to: next, own: name)
      propose(next, id: id, to: to, now: now)
    } catch {
      node.answer(to, error.isPassing ? .notYet : .refused(.failed(error.text)))
    }
  }

  private func check(_ next: ClusterMembers, after current: ClusterMembers) throws(MemberRefusal) {
    guard !configuration.hasFreshIndexes || next.members.count == 1 || next.splits.isEmpty && next.replication == 1
    else { throw MemberRefusal("'freshIndexes' needs all shards on one node, with one replica") }
    // The plan does not know which nodes run. It could keep the replicas of a dead one, and delete living ones.
    guard next.replication < current.replication, current.plan?.kind != .replicate else { return }
    for member in current.members where member.node != configuration.node {
      guard node.identity.presence.runsWithData(member.node) else {
        throw MemberRefusal("\(member.name) does not answer: start or replace it before shards give up replicas")
      }
    }
  }

  /// The members from which a new plan starts.
  func changeable(_ catalog: Catalog) -> ClusterMembers? {
    var members = catalog.members ?? firstMembers(catalog)
    members?.isExtended = true
    return members
  }

  /// The members with which the cluster was created, without zones.
  private func firstMembers(_ catalog: Catalog) -> ClusterMembers? {
    guard let map = catalog.shardMap else { return nil }
    let named = configuration.founders.map { founder in
      let known: Member? = configuration.members.first { $0.node == founder }
      return Member(node: founder, name: known?.name ?? "n\(founder.rawValue)", address: known?.address ?? "")
    }
    let metadata = ShardMap.placement(0, nodes: configuration.founders, replication: configuration.replication)
    return ClusterMembers(first: named, metadata: metadata, map: map)
  }
}

extension Node {
  /// The newest members that the node was told of; nil until the first change.
  public var members: ClusterMembers? { membership.current }

  /// The newest map that the node knows, also without a catalog.
  public var knownShardMap: ShardMap { requests.shardMap }

  /// Every node of the region, this one included, ascending.
  public var nodes: [NodeID] { membership.current?.members.map(\.node) ?? configuration.nodes }

  /// The members of other regions in which nodes were added or removed, as far as this node has heard of them.
  public var membersElsewhere: [(region: String, members: ClusterMembers)] { regions.members }
}
