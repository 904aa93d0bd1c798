import Catalog
public import Environment
import Journal
public import Messages
import Raft
import Replicas
import Store

/// Keeps the identity file, refuses peers that run on an old copy of their data directory, and decides whether a node
/// without data forms a new cluster or joins an existing one.
final class IdentityService: NodeService {
  private unowned let node: Node
  /// Nil until the node knows whether its cluster is new.
  private var keeper: IdentityKeeper?
  /// Used while there is no identity.
  private var discovery: MemberDiscovery
  private var sightings: [NodeID: Sighting] = [:]
  private(set) var presence: PeerPresence = PeerPresence()
  private var numbers: RequestNumbers
  /// Why this node without data can neither form a cluster nor join one, and what to do.
  private var obstacle: String?
  /// The incarnation with which this process would found a cluster.
  private let firstIncarnation: UInt64
  /// This process began without data in a cluster that had some.
  private var hasJoinedAnew: Bool = false

  /// A process of another node, as its handshakes show it.
  private struct Sighting {
    var incarnation: UInt64
    /// A number that identifies the peer's process. Nil if the sighting comes from the identity file.
    var start: UInt64?
  }

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    discovery = MemberDiscovery(peers: node.configuration.nodes.filter { $0 != node.configuration.node })
    numbers = RequestNumbers(of: .identity, from: firstRequest)
    firstIncarnation = Founding.firstIncarnation(firstRequest)
  }

  private var configuration: NodeConfiguration { node.configuration }

  /// The first event of a process.
  func begin(_ opened: IdentityKeeper?, now: Instant) throws(NodeFailure) {
    keeper = opened
    for seen in current?.seen ?? [] {
      sightings[seen.node] = Sighting(incarnation: seen.incarnation, start: nil)
    }
    if keeper == nil, configuration.isFounder, !lacksFounders, discovery.verdict(now) == .form { try form(now: now) }
  }

  // MARK: The file

  var current: Identity? { keeper?.identity }
  /// Whether there is a ``current`` one. Every turn asks, so this copies nothing.
  var exists: Bool { keeper != nil }

  /// How many changes are on disk; nil while there is no identity.
  var recorded: IdentityKeeper.Version? { keeper?.recorded }

  /// The change counts at once, and is written at the end of the turn.
  @discardableResult func change(_ body: (inout Identity) -> Void) -> IdentityKeeper.Version? { keeper?.change(body) }

  var isWriting: Bool { keeper?.isWriting == true }

  func write(now: Instant) {
    guard let written = keeper?.takeWrite(now: now) else { return }
    let (disk, directory) = (node.maker.disk, configuration.dataDirectory)
    let work = { try written.write(disk, directory) }
    node.run(on: .preparation, work) { [unowned self] error, now in
      guard keeper?.finished(error, now: now) == false, let error else { return }
      node.fail("The identity in \(directory) cannot be written: \(error). ")
    }
  }

  // MARK: Other processes

  func admit(_ peer: NodeID, incarnation: UInt64, after former: [UInt64], start: UInt64) -> String? {
    guard incarnation > 0 else {
      // This may be a late handshake of a process that has got its data since.
      if sightings[peer]?.start != start { presence.met(peer, hasData: false) }
      return nil
    }
    if let reason: String = foundingConflict(with: peer, incarnation: incarnation) { return reason }
    // A node without data belongs to no founding yet.
    let known: Sighting? = sightings[peer].flatMap { Founding.differs($0.incarnation, incarnation) ? nil : $0 }
    if let known, incarnation > known.incarnation, !Identity.hasPassed(known.incarnation, former: former) {
      return """
        node \(peer.rawValue) has forgotten its start with incarnation \(known.incarnation): its data directory is an \
        old copy
        """
    }
    if let known, incarnation < known.incarnation {
      return """
        node \(peer.rawValue) comes with incarnation \(incarnation), and \(known.incarnation) was seen: \
        its data directory is an old copy
        """
    }
    if let known, incarnation == known.incarnation, let other = known.start, other != start {
      return
        "node \(peer.rawValue) comes with incarnation \(incarnation), which another process has: its data was copied"
    }
    sightings[peer] = Sighting(incarnation: incarnation, start: start)
    presence.met(peer, hasData: true)
    if known?.incarnation != incarnation { change { $0.sawIncarnation(incarnation, of: peer) } }
    return nil
  }

  func foundingConflict(with peer: NodeID, incarnation: UInt64) -> String? {
    guard keeper != nil, incarnation > 0, let known: Sighting = sightings[peer],
      Founding.differs(known.incarnation, incarnation)
    else { return nil }
    return "node \(peer.rawValue) has a data directory from another founding of this region"
  }

  /// Whether this process has admitted another node that has data.
  var hasCompany: Bool { sightings.values.contains { $0.start != nil } }

  func wasRefused() {
    guard let identity = keeper?.undoStart() else { return }
    // A failure here is harmless, unless it happens at many starts.
    try? identity.write(node.maker.disk, configuration.dataDirectory)
  }

  func linkUp(_ node: NodeID) {
    discovery.linkUp(node)
    presence.linkUp(node)
  }

  func linkDown(_ node: NodeID) { presence.linkDown(node) }

  // MARK: A node without data

  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    guard case .describeMember(let asker) = request.operation else { return false }
    discovery.asked(by: asker)
    node.answer(to, answer(to: asker))
    return true
  }

  /// A member objects (`notYet`), abstains (`notLeader`) or agrees. A node without data joins anew once a member agrees
  /// and none objects.
  func answer(to asker: NodeID) -> Answer {
    if awaitsData, configuration.founders.contains(asker) { return .notYet }
    if !mayStillFound(asker) {
      if missesVote(of: asker) || strandsOtherGroup(asker) { return .notYet }
      if hasTerm, mayHaveMissedMoves { return Self.abstention }
    }
    return .member(hasTerm: hasTerm, seenIncarnation: sightings[asker]?.incarnation ?? 0)
  }

  private static let abstention: Answer = .refused(.notLeader(leader: nil))

  /// The cluster may be new, and that founder may not have made its replicas yet. An objection would stop the founding.
  /// Only a founder that has kept its own data can tell that it never saw the other one with data.
  private func mayStillFound(_ peer: NodeID) -> Bool {
    configuration.isFounder && !isRebuiltFounder && configuration.founders.contains(peer) && sightings[peer] == nil
  }

  /// This founder has no data, but it has heard of some. Other founders must not take the cluster for new.
  private var awaitsData: Bool { keeper == nil && configuration.isFounder && discovery.knowsOfPast && lacksMajority }

  /// Whether a group that counts on that node has no leader. The node's data may be its only way back to a majority, and is
  /// refused once the node has joined anew.
  private func missesVote(of peer: NodeID) -> Bool {
    node.replicas.contains { replica in
      replica.raft.term > 0 && (replica.leader == nil || replica.leader == peer)
        && replica.raft.membership.voters.contains { $0.node == peer }
    }
  }

  /// The same for a group whose replica here is missing or still being filled. Its other members may be down or empty, and
  /// then cannot object.
  private func strandsOtherGroup(_ peer: NodeID) -> Bool {
    let members: ClusterMembers? = current?.members
    // A node that waits to be added cannot know whether the founders are still members.
    guard members != nil || configuration.isFounder else { return false }
    return (members?.places ?? configuration.firstPlaces).contains { (group: ClusterMembers.GroupNodes) in
      let holders: [NodeID] = members?.holders(of: group.shard) ?? group.nodes
      let leader: NodeID? = node.replica(GroupID(group.shard))?.leader
      guard group.nodes.contains(peer), leader == nil || leader == peer else { return false }
      return holders.count { $0 != peer && presence.runsWithData($0) } <= group.nodes.count / 2
    }
  }

  /// The leader of the metadata group orders the moves of replicas. A node that is out of touch with it cannot tell which
  /// groups count on another node.
  private var mayHaveMissedMoves: Bool {
    if let metadata: Replica = node.replica(.metadata) { return !knowsLeader(metadata) }
    let places: [ClusterMembers.GroupNodes] = current?.members?.places ?? configuration.firstPlaces
    let holders: [NodeID] = places.first { $0.shard == .metadata }?.nodes ?? []
    return holders.count(where: presence.runsWithData) <= holders.count / 2
      || !node.replicas.contains(where: knowsLeader)
  }

  /// Only a voter forgets a silent leader.
  private func knowsLeader(_ replica: Replica) -> Bool {
    guard let leader: NodeID = replica.leader else { return false }
    return replica.raft.membership.voters.contains(replica.raft.id) || presence.runsWithData(leader)
  }

  /// This founder has lost replicas at some time. After a restart, the id of a successor shows it.
  private var isRebuiltFounder: Bool {
    guard configuration.isFounder else { return false }
    return hasJoinedAnew || node.replicas.contains { $0.raft.id.generation > 0 }
      || node.losses.lost.contains { !$0.isComing && !$0.isLeaving }
  }

  private var hasTerm: Bool {
    node.losses.lost.contains { !$0.isLeaving }
      || node.replicas.contains { $0.raft.term > 0 || $0.raft.id.generation > 0 }
  }

  let asker: RequestNumbers.Asker? = .identity

  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    if response.answer == .notYet {
      return discovery.objected(by: peer.node, hasData: presence.runsWithData(peer.node), now: now)
    }
    if response.answer == Self.abstention { return discovery.abstained(peer.node, now: now) }
    guard case .member(let hasTerm, let seen) = response.answer else { return }
    discovery.answered(by: peer.node, hasTerm: hasTerm, seenIncarnation: seen, now: now)
  }

  func discover(now: Instant) {
    guard keeper == nil, node.failure == nil else { return }
    do throws(NodeFailure) {
      switch discovery.verdict(now) {
      case .wait:
        if discovery.isHeldBack(now) { report(Self.minorityAdvice + objectorAdvice(now)) }
        askMembers(now: now)
      case .form where lacksFounders: report(Self.strandedAdvice)
      // A node that was added later does not help to form a new cluster.
      case .form where !configuration.isFounder: break
      case .form: try form(now: now)
      case .rejoin where lacksMajority:
        report(Self.minorityAdvice)
        askMembers(now: now)
      case .rejoin:
        obstacle = nil
        if let incarnation = unseenIncarnation(now: now) { try rejoin(as: incarnation) } else { askMembers(now: now) }
      }
    } catch {
      node.failure = error
    }
  }

  /// Some founders have left. A new cluster would place replicas on them, and might never get a majority.
  private var lacksFounders: Bool { !configuration.founders.allSatisfy(configuration.nodes.contains) }

  private static let strandedAdvice: String =
    "No node of this region has data, and some of its founders have left. Put the data back. To begin an empty region "
    + "instead, stop all its nodes, remove 'founders' from their settings and start them again."

  /// No group can have a leader, so joining is of no use. It would also make the others refuse this node's own directory,
  /// which may only be on a disk that is not mounted.
  private var lacksMajority: Bool {
    // The settings of a node that was added by hand may name too few members to tell.
    configuration.nodes.count >= configuration.replication && discovery.possibleHolders <= configuration.replication / 2
  }

  private static let minorityAdvice: String =
    "This node has no data, and too few of the others have any. Start nodes that are down. Stop nodes without data, put their "
    + "data directories back and start them again. If the data is lost, rebuild the region from the remaining "
    + "nodes (gantry cluster salvage), or restore the cluster from its archive."

  private func objectorAdvice(_ now: Instant) -> String {
    let names: String = discovery.objectors(now).map { "\($0.rawValue)" }.joined(separator: ", ")
    guard !names.isEmpty else { return "" }
    return
      " The nodes with these numbers report this: \(names). Reconnect one if it is cut off. Stop it if it was replaced."
  }

  private func report(_ advice: String) {
    if obstacle != advice { node.notice(nil, advice) }
    obstacle = advice
  }

  private func askMembers(now: Instant) {
    for peer in discovery.due(now) {
      let operation: Operation = .describeMember(configuration.node)
      node.requests.send(Request(id: numbers.take(), shard: .metadata, operation: operation), to: peer)
    }
  }

  /// What a node without data waits for; nil once it has an identity.
  var waitingFor: String? {
    guard keeper == nil else { return nil }
    if let obstacle { return obstacle }
    let names = discovery.silent.map { "\($0.rawValue)" }.joined(separator: ", ")
    return "This node has no data and waits for nodes \(names) to be reachable: they know whether the cluster is new."
  }

  /// The cluster is new: the node makes its replicas, as one of the first members. Blocks.
  private func form(now: Instant) throws(NodeFailure) {
    // The journal may be giving back space. Nothing of a group is in it.
    guard node.log.isIdle else { return }
    try onDirectory {
      for placed in configuration.placedGroups { try make(placed, now: now) }
      while let write = try node.journal.takeWrite() {
        try write.perform()
        try node.journal.completed(write)
      }
      var made = Identity(configuration)
      made.incarnation = discovery.seenIncarnation > 0 ? discovery.seenIncarnation + 1 : firstIncarnation
      try start(as: made)
    }
  }

  /// Writes the group's first record. From now on a journal without it is damaged.
  private func make(_ placed: PlacedGroup, now: Instant) throws {
    let id = ReplicaID(node: configuration.node)
    node.journal.save(placed.group, HardState())
    let store = try node.maker.openStore(placed.group, seed: node.random.next())
    guard store.isNew || store.applied == .zero else {
      throw NodeFailure(
        "\(configuration.dataDirectory) has data but no identity: use another data directory, or restore the file.")
    }
    let recovered = Recovered(blank: placed.membership(of: id))
    node.add(try node.maker.replica(placed.group, id, recovered, store, random: &node.random, now: now))
  }

  /// An incarnation above all that the node ever had; nil while none is known.
  ///
  /// A silent member may have seen a high one, and would refuse a lower one for ever. The time is then the only bound,
  /// with room for a start in each millisecond. So no incarnation may come from a clock that is wrong.
  private func unseenIncarnation(now: Instant) -> UInt64? {
    let unseen: UInt64 = configuration.isFounder ? Founding.untold : newcomerIncarnation
    let last: UInt64 = discovery.seenIncarnation == 0 ? unseen : discovery.seenIncarnation
    let aboveSeen: UInt64 = last + Self.unseenStartsMax * Self.startStep
    guard !discovery.silent.isEmpty, let ownMs = node.clocks.wallTimeMs else { return aboveSeen }
    let time: AgreedTime? = node.clocks.agreedTime(now: now)
    let isConfirmed: Bool = time != nil && !node.maker.clock.isDisputed
    guard isConfirmed || discovery.hasWaitedForTime(now) else { return nil }
    return max(aboveSeen, Founding.untold, (time?.earliestMs ?? ownMs) * Self.startStep)
  }

  /// Rises with the node's number. A newcomer may have the name of one that never joined, and others may still take it for
  /// that one. The remainder keeps it far below the step between two foundings.
  private var newcomerIncarnation: UInt64 {
    UInt64(configuration.node.rawValue % 512) * 2 * Self.unseenStartsMax * Self.startStep
  }

  /// A start raises the incarnation by less than this.
  private static let startStep: UInt64 = 1 << 20
  /// A member that was added may be missing from this node's settings, and may have seen further starts.
  private static let unseenStartsMax: UInt64 = 256

  /// Joins an existing cluster. The node's votes and acknowledgements were lost with its data. Blocks.
  private func rejoin(as incarnation: UInt64) throws(NodeFailure) {
    Probes.hit(.wipedNodeJoinsAnew)
    try onDirectory {
      var made = Identity(configuration)
      made.incarnation = incarnation
      for position in made.holdings.indices {
        made.holdings[position].id = nil
        made.holdings[position].state = .lost
      }
      try start(as: made)
    }
    hasJoinedAnew = true
    node.notice(
      nil,
      configuration.isFounder
        ? "The data directory was empty although the cluster has data: the node joins it anew."
        : "The node has no data: it waits to be given replicas.")
    for placed in configuration.placedGroups { node.losses.addWiped(placed) }
  }

  private func start(as made: Identity) throws {
    var made = made
    for node in configuration.nodes {
      if let seen = sightings[node] { made.sawIncarnation(seen.incarnation, of: node) }
    }
    try made.write(node.maker.disk, configuration.dataDirectory)
    keeper = IdentityKeeper(recorded: made)
  }

  private func onDirectory(_ body: () throws -> Void) throws(NodeFailure) {
    do { try body() } catch let failure as NodeFailure { throw failure } catch {
      throw NodeFailure("The data directory \(configuration.dataDirectory) cannot be made: \(error).")
    }
  }
}

extension Node {
  /// Raised at each start; 0 while the node has no data.
  public var incarnation: UInt64 { identity.current?.incarnation ?? 0 }

  /// The incarnations of the last starts on this directory.
  public var formerIncarnations: [UInt64] { identity.current?.formerIncarnations ?? [] }

  /// Whether to talk to that process of another node: nil, or the reason why not.
  ///
  /// A directory that was restored did not go through the start that was seen last, and would break what its node promised
  /// since. `start` tells two processes of one incarnation apart. A process without data has incarnation 0.
  ///
  /// - Parameter former: the incarnations of that directory's last starts.
  public func admit(_ peer: NodeID, incarnation: UInt64, after former: [UInt64] = [], start: UInt64) -> String? {
    identity.admit(peer, incarnation: incarnation, after: former, start: start)
  }

  /// Why that process must stay apart, if its data is from another founding of the region. ``admit`` refuses it too.
  package func foundingConflict(with peer: NodeID, incarnation: UInt64) -> String? {
    identity.foundingConflict(with: peer, incarnation: incarnation)
  }

  /// Whether this process works with other nodes already. Then a node of another founding is the one that has to end.
  package var hasCompany: Bool { identity.hasCompany }

  /// The other nodes refuse this process, which has to end. Its start is taken back: otherwise enough starts of an old copy
  /// would look like a newer directory. Blocks.
  public func wasRefused() { identity.wasRefused() }

  /// Operations can be sent to that node from now on.
  public func linkUp(_ node: NodeID, now: Instant) {
    identity.linkUp(node)
    membership.linkUp(node)
  }

  /// A connection to that node has ended or could not be made.
  ///
  /// - Parameter hasEnded: the kernel proves that every process of the node that was heard here has ended. Only then do
  ///   its groups elect without waiting for a time-out. Otherwise it may still use its leases.
  public func connectionFailed(to peer: NodeID, hasEnded: Bool, now: Instant) {
    #if GANTRY_PLANTS
      let hasEnded = hasEnded || Plants.planted == .refusalProvesDeath
    #endif
    guard hasEnded else { return }
    for replica in replicas where replica.leader == peer { replica.leaderDied(in: replica.raft.term, now: now) }
  }
}
