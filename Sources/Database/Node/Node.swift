public import Environment
import Journal
public import Messages
import Raft
import Replicas

/// One machine: a log, the replicas that share it, and services that work beside them.
///
/// A node is confined to one event loop. Each event comes in by one of the methods below and only changes state in memory.
/// ``takeEffects(now:)`` ends a turn: every replica acts on what came in, everything new goes to the log at once, and the
/// owner is told what to send, what to answer and what to run on threads. It reports the end of such work by
/// ``jobFinished(_:error:now:)``.
public final class Node {
  public let configuration: NodeConfiguration
  let journal: Journal
  let maker: ReplicaMaker
  /// The clock that the times of all events come from. It is read again after reads under a lease.
  let clock: () -> Instant
  var random: SeededRandom
  /// No other process may open the data directory meanwhile.
  private let lock: any File

  /// Ascending by group; the metadata group first.
  private(set) var replicas: [Replica]
  /// The same, by the number of the group.
  private var numbered: [Replica?] = []
  private let activeList = ActiveReplicas()
  /// A turn has ended since the last tick, so every service has seen the active replicas.
  private var hadTurn = false
  private var tickDelays = TickDelays()
  private var intake = Intake()
  var longTransactions: LongTransactions = LongTransactions()
  var reads = ReadRounds()
  var stopwatch: RequestStopwatch = RequestStopwatch()
  var activity = ShardActivity()
  private var replies: [ReplicaOutput.Reply] = []
  private(set) var jobs = RunningJobs()
  /// The effects collected in this turn so far.
  var effects = NodeEffects()
  var failure: NodeFailure?
  /// Some led shard pauses for a cut.
  var isPausing: Bool = false
  /// A service has given a replica work after the replicas had their turn.
  var wantsTurn: Bool = false
  /// When the last turn ended.
  private(set) var time = Instant.zero

  /// Every service, in the order in which the node calls them.
  private lazy var services: [any NodeService] = [
    feeds, indexes, regions, expiry, shardTimes, sizes, requests, tables, membership, balance, scrub, space, storage,
    compaction, caches, snapshots, streams, fitness, log, clocks, relays, checksums, losses, identity, ancestors,
    TransactionService(self, firstRequest: firstRequest), TransactionAging(self), cuts, archiveWriter, archiver,
    sharedCuts, archiveWatch, freshReads, StrongGate(self), splits, AutomaticSplits(self, firstRequest: firstRequest),
    paths,
    repair,
  ]
  private(set) lazy var expiry = ExpirySweeper(self)
  private lazy var freshReads = FreshIndexReads(self)
  private lazy var rest = RestService(self, process: firstRequest)
  private lazy var shardTimes = ShardTimeKeeper(self)
  private(set) lazy var sizes = SizeService(self)
  private(set) lazy var requests = RequestService(self)
  private(set) lazy var tables = TableService(self, firstRequest: firstRequest)
  private(set) lazy var membership = MemberService(self, firstRequest: firstRequest)
  private lazy var balance = BalanceService(self)
  private(set) lazy var repair = RepairService(self, firstRequest: firstRequest)
  private(set) lazy var scrub = ScrubService(self)
  private(set) lazy var space = SpaceService(self)
  private(set) lazy var storage = StorageService(self)
  private(set) lazy var compaction = CompactionService(self)
  private(set) lazy var caches = CacheBudget(self)
  private(set) lazy var snapshots = SnapshotService(self, seed: snapshotSeed)
  private(set) lazy var streams = StreamKeeper(self)
  private(set) lazy var fitness = FitnessService(self)
  private(set) lazy var log = LogService(self)
  private(set) lazy var feeds = FeedService([indexes, regions])
  private(set) lazy var ancestors = AncestorFeeds(self, firstRequest: firstRequest)
  private(set) lazy var indexes = IndexService(self, firstRequest: firstRequest)
  private(set) lazy var regions = RegionService(self, firstRequest: firstRequest)
  private(set) lazy var clocks = ClockService(self, firstRequest: firstRequest)
  private(set) lazy var relays = RelayService(self, firstRequest: firstRequest)
  private(set) lazy var paths = DetourService(self, firstRequest: firstRequest)
  private(set) lazy var checksums = ChecksumService(self)
  private(set) lazy var losses = LossService(self, firstRequest: firstRequest)
  private(set) lazy var identity = IdentityService(self, firstRequest: firstRequest)
  private(set) lazy var cuts: CutService = CutService(self, firstPause: firstRequest)
  private(set) lazy var archiveWriter: ArchiveWriter = ArchiveWriter(self)
  private(set) lazy var archiver: Archiver = Archiver(self, firstRequest: firstRequest)
  private(set) lazy var sharedCuts: SharedCuts = SharedCuts(self)
  private(set) lazy var archiveWatch = ArchiveWatch(self)
  private(set) lazy var archiveJobs: ArchiveJobs = ArchiveJobs(self)
  private(set) lazy var splits = SplitService(self, firstRequest: firstRequest)
  private let firstRequest: UInt64
  private let snapshotSeed: UInt64

  /// Opens the data directory and recovers every replica. A node with a new directory holds no replica until it has asked
  /// the other members; if there are none, it makes its own at once.
  ///
  /// - Throws: ``NodeFailure`` if the directory belongs to somebody else, is in use or cannot be read.
  public init(
    configuration: NodeConfiguration, disk: any Disk, random: SeededRandom, now: Instant,
    clock: @escaping () -> Instant
  ) throws(NodeFailure) {
    var random = random
    self.configuration = configuration
    self.clock = clock
    maker = ReplicaMaker(configuration: configuration, disk: disk)
    let opened = try NodeOpening.open(maker, random: &random, now: now)
    lock = opened.lock
    journal = opened.journal
    replicas = opened.replicas
    snapshotSeed = random.next()
    firstRequest = random.next() >> 8
    self.random = random
    for replica in replicas { enlist(replica) }
    storage.drop(opened.orphans)
    losses.begin(opened)
    try identity.begin(opened.identity, now: now)
  }

  // MARK: Events

  /// To be called every 10 to 20 ms.
  ///
  /// - Parameter wallTimeMs: what the node's own clock shows; nil if it has none.
  public func tick(now: Instant, wallTimeMs: WallTimeMs? = nil) {
    clocks.tick(now: now, wallTimeMs: wallTimeMs)
    if exchange(&hadTurn, with: false) { activeList.renew(among: replicas) }
    rest.tick(now: now)
    let grace = min(tickDelays.tick(now: now), configuration.overloadGraceMax)
    for replica in active { replica.tick(now, grace: grace) }
    activity.tick(active, now: now)
    for service in services { service.tick(now: now) }
  }

  /// A frame from another node's consensus connection. One that cannot be read is dropped.
  public func receivedConsensus(_ frame: [UInt8], from node: NodeID, now: Instant) {
    if Beat.isOne(frame) { return rest.received(frame, from: node, now: now) }
    if Pulse.isOne(frame) { return fitness.received(frame, from: node, now: now) }
    guard let frame = try? ConsensusFrame(frame) else { return }
    for part in frame.parts where part.message.from.node == node {
      // The leader treats refused entries like a lost message. Heartbeats and votes go on.
      if part.message.carriesEntries, !log.accepts(part.message) { continue }
      guard let replica = replica(part.group) else { continue }
      guard part.message.to == replica.raft.id else {
        losses.lose(replica, ifSucceededBy: part.message.to, now: now)
        continue
      }
      log.heard(part.message)
      replica.step(part, now: now)
    }
  }

  /// Requests of one connection. The answers carry the same numbers.
  public func received(_ requests: [Request], connection: UInt64, now: Instant) {
    for request in requests {
      let to = ReplyTo.connection(connection, request: request.id)
      guard intake.count < configuration.operationsMax, intake.hasRoom(for: request) else {
        answer(to, .refused(.overloaded))
        continue
      }
      if let wanted = request.wanted { reads.wanted[to] = wanted }
      intake.take(request, from: connection, clock) { submit($0, to: $1, now: now) }
    }
  }

  /// Answers of another node to requests of this one.
  ///
  /// - Parameter region: nil for a node of this region.
  public func received(_ responses: [Response], from node: NodeID, of region: String? = nil, now: Instant) {
    for response in responses {
      // This answer may only stand for a lost request.
      if response.answer != .refused(.outcomeUnknown) { paths.detours.heard(.init(node: node, region: region)) }
      requests.answered(response.id)
      pass(response, by: .init(node: node, region: region), now: now)
    }
  }

  /// The answer goes to the service that asked.
  func pass(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    guard let asker = RequestNumbers.asker(of: response.id) else { return }
    services.first { $0.asker == asker }?.answered(response, by: peer, now: now)
  }

  /// A job of an earlier turn has ended. `error` is what it threw.
  public func jobFinished(_ id: UInt64, error: (any Error)?, now: Instant) { jobs.take(id)(error, now) }

  /// Nobody waits for answers on that connection any more: the process at its other end has gone or has given it up.
  public func connectionEnded(_ connection: UInt64) {
    _ = dropReads { $0.isOn(connection) }
    reads.forget(connection)
    stopwatch.forget(connection)
  }

  /// The sender no longer waits for these requests. A read that has not been served gets ``Answer/notYet``, which tells the
  /// sender that this node is slow and not silent.
  public func abandon(_ requests: [UInt64], connection: UInt64) {
    let unwanted = Set(requests.map { ReplyTo.connection(connection, request: $0) })
    for to in dropReads(where: unwanted.contains) { answer(to, .notYet) }
  }

  private func dropReads(where isUnwanted: (ReplyTo) -> Bool) -> [ReplyTo] {
    intake.dropReads(where: isUnwanted) + replicas.flatMap { $0.dropReads(where: isUnwanted) }
  }

  /// Requests that came in while a turn had no time left for them.
  var requestsWaiting: Int { intake.count + longTransactions.count }

  // MARK: For services

  /// Hands a request to the service or the replica that answers it.
  func submit(_ request: Request, to: ReplyTo, now: Instant) {
    if !request.operation.isOfClients, services.contains(where: { $0.take(request, to: to, now: now) }) { return }
    guard let replica = replica(GroupID(request.shard)) else {
      return answer(to, .refused(request.refusalWithoutReplica))
    }
    if isPausing, cuts.holds(request, to: to, replica) { return }
    activity.took(request.operation, replica.group)
    if configuration.hasFreshIndexes, freshReads.holds(request, to: to, replica) { return }
    let bytesIfTimed = stopwatch.isRunning ? replica.raft.cachedBytes : nil
    if case .feature = request.operation {
      begin(feature: request, to: to, replica, now: now)
    } else if let answer = refusal(of: request, replica) ?? replica.submit(request, to: to, now: now) {
      self.answer(to, answer, term: replica.raft.term)
    }
    if let bytesIfTimed, replica.raft.cachedBytes > bytesIfTimed { stopwatch.appended(to, replica, now: clock()) }
  }

  func refusal(of request: Request, _ replica: Replica) -> Answer? {
    guard replica.waitingCount < configuration.operationsMax else { return .refused(.overloaded) }
    return request.operation.needsRoom ? log.refusal(of: request.operation, by: replica) : nil
  }

  func answer(_ to: ReplyTo, _ answer: Answer, term: Term = 0) {
    replies.append(.init(to: to, term: term, answer: answer))
  }

  /// Work of every tick or turn visits these, and not all replicas (``ActiveReplicas``).
  var active: [Replica] { activeList.replicas }

  func replica(_ group: GroupID) -> Replica? {
    let position = Int(group.rawValue)
    return position < numbered.count ? numbered[position] : nil
  }

  private func enlist(_ replica: Replica) {
    let position = Int(replica.group.rawValue)
    while numbered.count <= position { numbered.append(nil) }
    numbered[position] = replica
    activeList.add(replica)
  }

  func add(_ replica: Replica) {
    replicas.insert(replica, at: replicas.firstIndex { $0.group > replica.group } ?? replicas.count)
    enlist(replica)
    for service in services { service.joined(replica) }
  }

  /// Takes the replica out, and answers the requests that wait for it.
  func remove(_ group: GroupID, now: Instant) -> Replica? {
    guard let position = replicas.firstIndex(where: { $0.group == group }) else { return nil }
    let replica = replicas.remove(at: position)
    numbered[Int(group.rawValue)] = nil
    activeList.remove(replica)
    replies += replica.leave()
    activity.left(group, followerReads: replica.followerReads)
    for service in services { service.left(replica, now: now) }
    return replica
  }

  /// Runs blocking work on a thread.
  ///
  /// - Parameters:
  ///   - group: the one whose store the work uses, if any.
  ///   - ended: called on the node's loop with what `work` threw.
  /// - Returns: the job's id.
  @discardableResult func run(
    on lane: Job.Lane, storeOf group: GroupID? = nil, _ work: @escaping () throws -> Void,
    then ended: @escaping ((any Error)?, Instant) -> Void
  ) -> UInt64 {
    let job: Job = jobs.start(on: lane, storeOf: group, work, then: ended)
    effects.jobs.append(job)
    return job.id
  }

  /// Tells the operator, by the log of the process.
  ///
  /// - Parameter group: nil for what concerns the whole node.
  func notice(_ group: GroupID?, _ text: String) {
    effects.notices.append(NodeNotice(shard: group?.shard, text: text))
  }

  func fail(_ reason: String) {
    failure = NodeFailure(reason + "The node stops, because it can no longer store writes durably.")
  }

  // MARK: The end of a turn

  /// How long the replicas may work on their input in one turn.
  private static let advanceMax = Span.milliseconds(5)

  public func takeEffects(now: Instant) -> NodeEffects {
    time = now
    hadTurn = true
    intake.nextTurn(clock) { submit($0, to: $1, now: now) }
    continueLongTransaction(now: now)
    identity.discover(now: now)
    losses.rebuild(now: now)
    if let failure { return NodeEffects(failure: failure) }
    wantsTurn = false
    effects.turnDueAt = log.pace(now: now)
    if stopwatch.isRunning { stopwatch.look(at: active, now: clock()) }
    var output = ReplicaOutput()
    var time = TimeSlice(Self.advanceMax, from: now, clock: clock)
    for replica in active { replica.advance(journal: journal, output: &output, now: now, time: &time) }
    reads.answer(active, configuration.pageEnd, clock, &output)
    losses.loseDamaged(&output, now: now)
    let beats = exchange(&effects.consensus, with: [])
    effects.consensus = log.write(output, now: now)
    if !beats.isEmpty { effects.consensus.insert(contentsOf: beats, at: 0) }
    for service in services { service.follow(output, now: now) }
    deliver(output.replies, now: now)
    tables.endTurn(now: now)
    requests.takeOutgoing(&effects, now: now)
    effects.hasMore =
      feeds.wantTurn() || wantsTurn || !intake.isEmpty || mayContinueLongTransaction || active.contains { $0.hasMore }
    identity.write(now: now)
    effects.unawaitedJob = log.unawaitedJob
    return exchange(&effects, with: NodeEffects())
  }

  private func deliver(_ answers: [ReplicaOutput.Reply], now: Instant) {
    let own = OpenRequests.Peer(node: configuration.node)
    // A service may answer or ask again while it takes an answer.
    let due: [ReplicaOutput.Reply] = replies.isEmpty ? answers : replies + answers
    replies = []
    for reply in due {
      switch reply.to {
      case .local(let id): pass(Response(id: id, term: reply.term, answer: reply.answer), by: own, now: now)
      case .connection(let connection, let request):
        if case .stream(let page) = reply.answer { activity.handedOut(page, wallTimeMs: clocks.wallTimeMs(at: now)) }
        let response = Response(id: request, term: reply.term, answer: reads.trim(reply.answer, to: reply.to))
        effects.add(response, connection: connection, of: due.count)
      }
    }
  }
}

extension Operation {
  /// Reads and writes of items, which go straight to their replica.
  fileprivate var isOfClients: Bool {
    switch self {
    case .write, .get, .range: true
    case .feature(let request): !request.has(.forService)
    default: false
    }
  }

  /// Whether it stores new data from a client or another shard.
  fileprivate var needsRoom: Bool {
    switch self {
    case .write, .index, .region: true
    case .feature(let request): request.needsRoom
    default: false
    }
  }
}
