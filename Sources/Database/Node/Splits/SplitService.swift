import Catalog
import Environment
import Messages
import Raft
import Replicas
import Shards

/// Leads this node's replicas through the splits that the members name, and reports how far they are.
final class SplitService: NodeService {
  /// A split whose parent is not retired.
  private final class Followed {
    /// As the members have it.
    var split: ShardSplit
    var leader: ParentLeader?
    /// The last step that this node proposed. No other follows before it is applied.
    var proposed = LogPosition.zero
    var reportAt = Instant.zero
    var copiesReportAt = Instant.zero
    var frozenSince: Instant?
    var spentSince: Instant?

    init(_ split: ShardSplit) { self.split = split }
  }

  private unowned let node: Node
  let children: ChildMaker
  private var recorder = SplitRecorder()
  private var underWay: [Followed] = []
  private var released: [Followed] = []
  private var membersVersion: UInt64 = 0
  private var releasedLookAt = Instant.zero
  /// When the metadata group last took a report. Only it can tell coordinators of the children.
  private var catalogHeardAt: Instant?
  private var numbers: RequestNumbers

  private static let reportInterval = Span.milliseconds(50)
  private static let catalogSilenceMax = Span.milliseconds(500)
  private static let frozenMax = Span.seconds(3)
  private static let releasedInterval = Span.milliseconds(500)

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    children = ChildMaker(node)
    numbers = RequestNumbers(of: .splits, from: firstRequest)
  }

  /// The id under which this node may join a new shard without asking its leader. A blank voter is a voter that lags, so the
  /// shard has a majority also where a node missed the split.
  func founderID(of group: GroupID) -> ReplicaID? {
    guard let members = node.membership.current, !members.isComing(group.shard, to: node.configuration.node) else {
      return nil
    }
    #if GANTRY_PLANTS
      if Plants.planted == .missedSplitNeedsALeader, !members.isSplitting(group.shard) { return nil }
    #endif
    return members.splits.ancestors(of: group.shard).compactMap { node.replica(GroupID($0))?.founderID }.max()
  }

  func tick(now: Instant) {
    followMembers()
    for followed in underWay { prepare(followed, now: now) }
    children.advance(isTick: true, now: now)
    guard now >= releasedLookAt else { return }
    releasedLookAt = now + Self.releasedInterval
    for followed in released { retire(followed, now: now) }
  }

  /// Clients wait from the drain until the catalog has the children, so these steps do not wait for a tick.
  func follow(_ output: ReplicaOutput, now: Instant) {
    for followed in underWay { advance(followed, now: now) }
    children.advance(isTick: false, now: now)
    recorder.record(on: node, now: now)
  }

  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    guard case .feature(let feature) = request.operation else { return false }
    if let report = feature as? ReportCopies {
      underWay.first { $0.split.firstChild == report.firstChild }?.leader?.take(report, now: now)
      node.answer(to, .done)
    } else if let report = feature as? ReportSplit {
      node.answer(to, recorder.take(report.split, on: node))
    } else {
      return false
    }
    return true
  }

  func left(_ replica: Replica, now: Instant) { children.forgetFailures(of: replica.group) }

  let asker: RequestNumbers.Asker? = .splits

  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    if response.answer == .done { catalogHeardAt = now }
    _ = node.requests.learn(response.answer, of: .metadata, by: peer.node, now: now)
  }

  private func followMembers() {
    guard let members = node.membership.current, members.version != membersVersion else { return }
    membersVersion = members.version
    let known = Dictionary(uniqueKeysWithValues: (underWay + released).map { ($0.split.firstChild, $0) })
    (underWay, released) = ([], [])
    for split in members.splits where split.phase < .retired {
      let followed = known[split.firstChild] ?? Followed(split)
      followed.split = split
      if split.phase < .released { underWay.append(followed) } else { released.append(followed) }
    }
  }

  // MARK: On every replica of a parent

  private func prepare(_ followed: Followed, now: Instant) {
    let split = followed.split
    guard let parent = node.replica(GroupID(split.parent)) else { return }
    renewBlankChildren(split, of: parent, now: now)
    children.begin(split, of: parent, now: now)
    guard now >= followed.copiesReportAt, let isReady = children.isReady(split), let leader = parent.leader else {
      return
    }
    followed.copiesReportAt = now + Self.reportInterval
    let report = ReportCopies(
      firstChild: split.firstChild, node: node.configuration.node, isReady: isReady && node.log.hasRoom)
    let request = Request(id: RequestNumbers.unheard, shard: split.parent, operation: .feature(report))
    node.requests.ask(request, of: leader, now: now)
  }

  /// The children take the new id of a parent's replica that was lost and replaced before the shard closed.
  private func renewBlankChildren(_ split: ShardSplit, of parent: Replica, now: Instant) {
    guard let id = parent.founderID else { return }
    for child in split.children.compactMap({ node.replica(GroupID($0)) }) {
      node.losses.lose(child, ifSucceededBy: id, now: now)
    }
  }

  private func advance(_ followed: Followed, now: Instant) {
    guard let parent = node.replica(GroupID(followed.split.parent)), let shard = parent.shard, shard.damage == nil
    else { return }
    let phase = shard.splitting.phase(of: followed.split)
    if phase > followed.split.phase { return report(phase, followed, now: now) }
    guard mayPropose(followed, parent) else { return }
    if shard.stage <= .draining {
      close(followed, parent, shard, now: now)
    } else if phase == .closed, let closure = shard.splitting.closure {
      release(followed, parent, closedAt: closure.position.index, now: now)
    }
  }

  private func retire(_ followed: Followed, now: Instant) {
    guard let parent = node.replica(GroupID(followed.split.parent)), let shard = parent.shard else { return }
    if shard.splitting.mayEmpty, mayPropose(followed, parent) { propose(.empty, followed, parent) }
    // Ancestors go first. So nothing waits in or behind a retired shard.
    guard parent.isServing, shard.splitting.isSpent,
      !released.contains(where: { $0.split.hasChild(followed.split.parent) })
    else { return }
    let since = followed.spentSince ?? now
    followed.spentSince = since
    if now.since(since) >= node.configuration.splitting.retirementDelay { report(.retired, followed, now: now) }
  }

  private func report(_ phase: ShardSplit.Phase, _ followed: Followed, now: Instant) {
    guard now >= followed.reportAt else { return }
    let report = ReportSplit(followed.split.reaching(phase))
    let request = Request(id: numbers.take(), shard: .metadata, operation: .feature(report))
    if node.requests.askLeader(request, now: now) { followed.reportAt = now + Self.reportInterval }
  }

  // MARK: On its leader

  private func mayPropose(_ followed: Followed, _ parent: Replica) -> Bool {
    parent.isServing && !parent.awaits(followed.proposed)
  }

  private func close(_ followed: Followed, _ parent: Replica, _ shard: ShardMachine, now: Instant) {
    if followed.leader?.term != parent.raft.term { followed.leader = ParentLeader(term: parent.raft.term, now: now) }
    report(.preparing, followed, now: now)
    let membership = parent.raft.membership
    let mayClose = !membership.isJoint && catalogHeardAt.map { now.since($0) < Self.catalogSilenceMax } == true
    let decision = followed.leader?.decide(voters: membership.voters.map(\.node), mayClose: mayClose, now: now)
    shard.splitting.drain(decision == .drain)
    if decision == .drain { node.forgetConfirmedTransactions(of: parent) }
    if case .abandon(let reason) = decision, propose(.abandon, followed, parent) {
      node.notice(parent.group, "Its split is given up, because \(reason).")
    }
    guard decision == .drain, shard.range != nil, !shard.splitting.hasOpenTransactions else { return }
    parent.close(for: followed.split, atMs: node.clocks.agreedTime(now: now)?.latestMs ?? node.clocks.wallTimeMs ?? 0)
    if shard.stage == .closing { (node.wantsTurn, followed.reportAt) = (true, now) }
    #if GANTRY_PLANTS
      if Plants.planted == .parentReleasedEarly, shard.stage == .closing { propose(.release, followed, parent) }
    #endif
  }

  /// A child's leader commits its first entry only once a majority has the child's state (TRAPS 47).
  private func release(_ followed: Followed, _ parent: Replica, closedAt index: LogIndex, now: Instant) {
    let since = followed.frozenSince ?? now
    followed.frozenSince = since
    if followed.split.children.allSatisfy({ node.replica(GroupID($0))?.raft.commit ?? 0 > index }) {
      propose(.release, followed, parent)
    } else if now.since(since) >= Self.frozenMax {
      // This node may be the one that lacks the children.
      followed.frozenSince = nil
      parent.handOver(now: now)
    }
  }

  @discardableResult private func propose(_ step: SplitStep.Step, _ followed: Followed, _ parent: Replica) -> Bool {
    guard parent.propose(SplitStep(step, of: followed.split)) else { return false }
    followed.proposed = parent.raft.last
    node.wantsTurn = true
    return true
  }
}
