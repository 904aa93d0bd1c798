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

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    mover = MemberMover(numbers: RequestNumbers(of: .members, from: firstRequest >> 1))
  }

  /// The newest members that the node was told of; nil until nodes were added or removed.
  var current: ClusterMembers? { node.identity.current?.members }

  private var configuration: NodeConfiguration { node.configuration }

  func linkUp(_ node: NodeID) { mover.linkUp(node) }

  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    switch request.operation {
    case .assign(let bytes): node.answer(to, assign(bytes))
    case .changeMembers(let bytes): change(bytes, request, to: to, now: now)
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

  // MARK: As leader of the metadata group

  func tick(now: Instant) {
    if let catalog: Catalog = node.catalog { node.maker.heard.spokenByAll = catalog.versionSpokenByAll }
    move(now: now)
    recordZones(now: now)
    guard let current, current.member(configuration.node) != nil else { return }
    node.losses.follow(current.groups(on: configuration.node).map { GroupID($0) }, now: now)
  }

  private func move(now: Instant) {
    guard let metadata = node.replica(.metadata), metadata.isServing,
      let members = metadata.catalog?.catalog.members
    else {
      if !mover.isIdle { mover.reset() }
      return
    }
    _ = adopt(members)
    let asked = mover.next(members, leaderOf: { node.replica(GroupID($0))?.leader }, now: now)
    for question in asked { ask(question, members, now: now) }
    guard mover.takesEnd(of: members, now: now) else { return }
    propose(members.moved(), now: now)
  }

  /// Puts the zones of the settings into the members. The first replicas are placed without regard to zones, so this
  /// spreads those of a new cluster as it does those of a cluster that gets zones later.
  private func recordZones(now: Instant) {
    guard now >= zonesAt, configuration.members.contains(where: { !$0.zone.isEmpty }),
      let metadata: Replica = node.replica(.metadata), metadata.isServing,
      let catalog: Catalog = metadata.catalog?.catalog, readsZones(catalog),
      let members: ClusterMembers = catalog.members ?? firstMembers(catalog)
    else { return }
    zonesAt = now + .seconds(1)
    if let next: ClusterMembers = members.zoned(like: configuration.members) { propose(next, now: now) }
  }

  func propose(_ next: ClusterMembers, now: Instant) {
    let command = CatalogCommand.changeMembers(next)
    let request = Request(id: RequestNumbers.unheard, shard: .metadata, operation: .catalogCommand(command.encode()))
    node.submit(request, to: .local(request.id), now: now)
  }

  private func ask(_ question: MemberMover.Question, _ members: ClusterMembers, now: Instant) {
    let request: Request
    switch question.work {
    case .assign: request = Request(id: question.id, shard: .metadata, operation: .assign(members.encode()))
    case .place(let shard, let version):
      let operation = Operation.placeReplicas(members.target(of: shard), version: version)
      request = Request(id: question.id, shard: shard, operation: operation)
    }
    node.requests.ask(request, of: question.node, now: now)
  }

  let asker: RequestNumbers.Asker? = .members

  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    mover.answered(response.id, response.answer, by: peer.node, now: now)
  }

  /// The leader computes the new list of members, and proposes the whole list.
  private func change(_ bytes: [UInt8], _ request: Request, to: ReplyTo, now: Instant) {
    guard let metadata = node.replica(.metadata), metadata.isServing, let catalog = metadata.catalog?.catalog else {
      return node.answer(to, .refused(.notLeader(leader: node.replica(.metadata)?.leader)))
    }
    do {
      guard let asked = try? MemberRequest(bytes) else { throw MemberRefusal(unreadable: "change of members") }
      guard let current = catalog.members ?? firstMembers(catalog) else { throw MemberRefusal(unreadable: "shard map") }
      let next = try current.changed(by: asked, in: catalog.shardMap)
      guard next.version != current.version else { return node.answer(to, .done) }
      if let obstacle = obstacle(to: asked, among: current.members, in: catalog) { throw MemberRefusal(obstacle) }
      guard !next.isExtended || catalog.release >= Catalog.splitsRelease else {
        throw MemberRefusal("shards can split once every node was seen to run a release that has splits")
      }
      guard !next.hasZones || readsZones(catalog) else {
        throw MemberRefusal("zones can be used once every node is up and runs a release that has them")
      }
      let command = CatalogCommand.changeMembers(next).encode()
      node.submit(Request(id: request.id, shard: .metadata, operation: .catalogCommand(command)), to: to, now: now)
    } catch {
      node.answer(to, .refused(.failed((error as? MemberRefusal)?.text ?? "\(error)")))
    }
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
  /// The newest members that the node was told of; nil until nodes were added or removed.
  public var members: ClusterMembers? { membership.current }

  /// Every node of the region, this one included, ascending.
  public var nodes: [NodeID] { membership.current?.members.map(\.node) ?? configuration.nodes }

  /// The members of other regions in which nodes were added or removed, as far as this node has heard of them.
  public var membersElsewhere: [(region: String, members: ClusterMembers)] { regions.members }
}
