import Bytes
public import Catalog
import DequeModule
public import Environment
public import Messages

/// Routes calls to the leaders of shards: a synchronous event machine without state of its own that matters.
///
/// Confined to one event loop. A process has one for each of its loops; they share nothing but ``RecentChanges``. Every
/// method may leave effects, which the owner takes with ``takeEffects()`` once a turn. A change whose answer is lost is sent again under the
/// number that it was first sent with, so that it is applied at most once; where no answer comes until its deadline, its
/// outcome is unknown.
public final class Coordinator {
  let configuration: CoordinatorConfiguration
  var random: SeededRandom

  /// The newest catalog seen; version 0 and no shard map before the first answer.
  public internal(set) var catalog = Catalog() {
    didSet { if catalog.shardMap != oldValue.shardMap { mapChanged(from: oldValue.shardMap) } }
  }
  private var decoder = CatalogDecoder()
  /// How often the region was founded anew. The catalog's versions and table ids start again each time.
  public internal(set) var foundings: Int = 0

  /// Calls by token. Never iterated without sorting.
  var calls: NumberMap<PendingCall> = NumberMap()
  /// When the calls end that were submitted. What has ended before goes as soon as it is the first.
  private var deadlines = Deque<(at: Instant, token: UInt64)>()
  /// When requests for calls are given up, in the order in which they were sent. Likewise.
  var attempts = Deque<(endsAt: Instant, request: UInt64, renewals: Int)>()
  /// The token of the call that a request serves. Requests absent here were given up: their answers are ignored.
  var requests: NumberMap<UInt64> = NumberMap()
  /// Calls without a request, in no order.
  var waiting: [Waiting] = []
  /// Calls for which another one looks for their shard's leader.
  var held: [Held] = []
  var leaders: [ShardID: Leader] = [:]
  var scouts: Scouts
  /// Shards whose leader was searched for and has answered, until those who wait for it are sent.
  var found: [ShardID] = []
  var numbers: ChangeNumbers
  var time = RegionTime()
  /// When the first link came up.
  private(set) var connectedAt: Instant?
  var links: [NodeLink]
  var windows: [Window] = []
  var answerSizes = AnswerSizes()
  /// The owner keeps it current.
  public var pressure = Pressure()
  var outcomes: [(token: UInt64, outcome: CallOutcome)] = []
  /// The node that got the last eventual get of this turn.
  var readerOfTurn: NodeID?
  var nextRequest: UInt64 = 1
  var probes = LeaderProbes()
  var detours = Detours<NodeID>()
  private var roundAt = Instant.zero
  var leaderMissedSince: [ShardID: Instant] = [:]
  /// It was ready at the last round, and had missed no leader for long.
  var hadLeadersLately = false
  let recentChanges: RecentChanges
  var procedures: RunningProcedures = RunningProcedures()
  var traced: CallAttempts = CallAttempts()

  var directory = ShardDirectory(nil)
  /// The map has changed, and waiting calls have not followed yet.
  var hasNewSplits = false
  /// The children of the latest splits, until ``newShardsUntil``.
  var newShards: Set<ShardID> = []
  var newShardsUntil = Instant.zero
  var doubtsMapUntil = Instant.zero

  /// Cleared to ask for the catalog at the next tick.
  var catalogAskedAt: Instant?
  private(set) var catalogRequest: (id: UInt64, node: NodeID)?
  /// The catalog's version when ``catalogRequest`` was sent.
  private var versionAtRequest: UInt64 = 0
  /// A link went down since the whole catalog was last read: the nodes may have lost their data.
  private var doubtsCatalog: Bool = false
  /// All links did, so the ids of tables may now mean other tables. Calls wait until the catalog is read.
  private(set) var holdsCalls: Bool = false
  /// When the metadata group last confirmed or replaced the catalog.
  private(set) var catalogHeardAt: Instant = .zero
  /// How often the catalog was asked for since then.
  private(set) var catalogAsks: Int = 0

  struct Leader: Equatable {
    var node: NodeID
    /// 0 if it is not known yet.
    var term: UInt64
    /// It said so itself; others only name it.
    var isCertain: Bool
  }

  struct Waiting {
    let token: UInt64
    /// The time to try again.
    let at: Instant
  }

  struct Held {
    let shard: ShardID
    /// In the order in which they came.
    var tokens: [UInt64]

    mutating func take() -> [UInt64] {
      defer { tokens = [] }
      return tokens
    }
  }

  struct NodeLink {
    let node: NodeID
    var isUp = false
    /// The node speaks the protocol of the release before.
    var isOfEarlierRelease = false
    /// It went down since the whole catalog was last read.
    var wasDown: Bool = false
    /// When its newest frame came.
    var heardAt = Instant.zero
    /// Until then none of its requests is given up: it has served one too late. Were each request sent again after
    /// `attemptTimeout`, a node with a longer queue would work only on answers that nobody takes.
    var slowUntil = Instant.zero
    /// The longest time that a request has lately taken, and when it was answered.
    var slowest = (time: Span.zero, at: Instant.zero)
    var teller = ClockTeller()
    /// Until then eventual reads prefer other nodes: it has left a request unanswered.
    var avoidedUntil = Instant.zero
    var outbound: [Request] = []
    /// The outbound requests whose timings are wanted.
    var timed: [UInt64] = []
    /// Requests that were given up in this turn.
    var abandoned: [UInt64] = []
  }

  /// - Parameter recentChanges: shared with the other coordinators of the process.
  public init(
    configuration: CoordinatorConfiguration, random: SeededRandom, recentChanges: RecentChanges = RecentChanges()
  ) {
    self.configuration = configuration
    self.recentChanges = recentChanges
    self.random = random
    scouts = Scouts(delayMin: configuration.retryDelayMin, delayMax: configuration.retryDelayMax)
    let origin = self.random.next()
    numbers = ChangeNumbers(origin: configuration.placeInQuorum.map { StrongQuorum.origin(origin, in: $0) } ?? origin)
    links = configuration.nodes.map { NodeLink(node: $0) }
  }

  /// - Parameter token: names the call in its outcome; below 2^63.
  public func submit(_ call: Call, token: UInt64, now: Instant) {
    guard case .numbered(let change, let number) = call else { return submit(call, as: nil, token: token, now: now) }
    submit(change, as: number, token: token, now: now)
  }

  private func submit(_ call: Call, as number: CallerNumber?, token: UInt64, now: Instant) {
    guard calls.count + procedures.unstartedCount < configuration.callsMax else {
      return finish(token, .failed(.overloaded))
    }
    let stage: PendingCall.Stage
    if case .scan(let range) = call { stage = .scan(rest: range, collected: RangePage()) } else { stage = .single }
    precondition(calls[token] == nil, "A token names one call at a time.")
    let deadline = now + configuration.callTimeout
    let pending: PendingCall = PendingCall(token: token, call: call, deadline: deadline, stage: stage, shard: .metadata)
    pending.callerNumber = number
    calls[token] = pending
    deadlines.append((deadline, token))
    send(token, now: now)
  }

  public func linkUp(_ node: NodeID, isOfEarlierRelease: Bool = false, now: Instant) {
    guard let position = links.firstIndex(where: { $0.node == node }) else { return }
    links[position].isUp = true
    links[position].isOfEarlierRelease = isOfEarlierRelease
    links[position].heardAt = now
    links[position].avoidedUntil = .zero
    detours.linkUp(node)
    connectedAt = connectedAt ?? now
    compareClocks(now: now)
    if catalog.version == 0 || holdsCalls { askForCatalog(now: now) }
    retryWaiting(now: now, all: true)
  }

  public func linkDown(_ node: NodeID, now: Instant) {
    guard let position = links.firstIndex(where: { $0.node == node }) else { return }
    links[position].isUp = false
    links[position].wasDown = true
    if catalog.version > 0, links.allSatisfy({ $0.wasDown || !$0.isUp }) { holdsCalls = true }
    links[position].teller.disconnected()
    links[position].outbound = []
    links[position].timed = []
    links[position].abandoned = []
    detours.linkDown(node)
    for (shard, leader) in leaders where !reaches(leader.node) { leaders[shard] = nil }
    let lost = calls.values.filter { $0.firstHop == node && $0.request != nil }.map(\.token).ordered()
    for token in lost { answerLost(token, now: now) }
    catalogRequest = nil
    doubtsCatalog = true
    probes = LeaderProbes()
  }

  /// A frame that cannot be read is dropped: its calls end by their deadlines.
  public func received(_ frame: [UInt8], from node: NodeID, now: Instant) {
    switch try? OperationFrame(frame) {
    case .responses(let responses): received(responses, from: node, now: now)
    case .timings(let timings): for timing: RequestTiming in timings { traced.note(timing) }
    case .merging(let requests): for request in requests { traced.noteMerge(during: request) }
    case .requests, .timed, .abandoned, nil: break
    }
  }

  private func received(_ responses: [Response], from node: NodeID, now: Instant) {
    if let link = links.firstIndex(where: { $0.node == node }) { links[link].heardAt = now }
    detours.heard(node)
    if outcomes.isEmpty { outcomes.reserveCapacity(responses.count) }
    for response in responses where !tookTime(response, from: node, now: now) {
      if let asked = catalogRequest, response.id == asked.id {
        catalogRequest = nil
        learnLeader(of: .metadata, from: response, by: asked.node, now: now)
        if doubtsCatalog, versionAtRequest == catalog.version { noticeFounding(response.answer) }
        adopt(response.answer)
        if case .catalog = response.answer { (catalogHeardAt, catalogAsks) = (now, 0) }
        if doubtsCatalog, case .catalog(.some) = response.answer { endDoubt(now: now) }
      } else if let asked = probes.take(response.id) {
        let wasUnknown = leaders[asked.shard] == nil
        learnLeader(of: asked.shard, from: response, by: asked.node, now: now)
        if wasUnknown, leaders[asked.shard]?.isCertain == false { probe(asked.shard, now: now) }
        if !hadLeadersLately { hadLeadersLately = isReady }
      } else if let token = requests.removeValue(forKey: response.id) {
        if traced.callCount > 0 { traced.ended(response.id, with: response, now: now) }
        received(response, for: token, from: node, now: now)
      } else if case .refused = response.answer {
        detours.answered(response)
      } else {
        noteLateAnswer(from: node, now: now)
      }
    }
    if hasNewSplits { followSplits(now: now) }
    sendToFound(now: now)
    advanceProcedures(now: now)
    sendQueued(now: now)
  }

  private func endDoubt(now: Instant) {
    doubtsCatalog = false
    for position in links.indices { links[position].wasDown = false }
    guard holdsCalls else { return }
    holdsCalls = false
    retryWaiting(now: now, all: true)
  }

  /// To be called every 10 to 20 ms.
  public func tick(now: Instant, wallTimeMs: WallTimeMs) {
    time.tick(now: now, wallTimeMs: wallTimeMs)
    compareClocks(now: now)
    endOverdueCalls(now: now)
    tickProcedures(now: now)
    retryWaiting(now: now, all: false)
    giveUpAttempts(now: now)
    refuseSurplus(now: now)
    sendQueued(now: now)
    if now >= roundAt {
      roundAt = now + .milliseconds(Detours<NodeID>.roundMs)
      pingDoubtedNodes(now: now)
      checkLeaders(now: now)
    }
    if now >= newShardsUntil { newShards = [] }
    let sinceAsked = now.since(catalogAskedAt ?? .zero)
    let patience = catalogRequest == nil ? refreshInterval(now: now) : configuration.attemptTimeout
    guard sinceAsked >= patience else { return }
    // A node that does not answer may no longer be the leader, though its connection stays open.
    if let asked = catalogRequest {
      leaders[.metadata] = nil
      noteSilence(of: asked.node, now: now)
    }
    askForCatalog(now: now)
  }

  private func endOverdueCalls(now: Instant) {
    var overdue: [UInt64] = []
    while let next = deadlines.first {
      // Else it has ended, and its token may be that of a later call by now.
      if calls[next.token]?.deadline == next.at {
        guard next.at <= now else { break }
        overdue.append(next.token)
      }
      deadlines.removeFirst()
    }
    expire(overdue)
  }

  func expire(_ overdue: [UInt64]) {
    guard !overdue.isEmpty else { return }
    let tokens = Set(overdue)
    waiting.removeAll { tokens.contains($0.token) }
    for place in held.indices { held[place].tokens.removeAll { tokens.contains($0) } }
    for token in overdue { expire(token) }
  }

  private func refreshInterval(now: Instant) -> Span {
    let isCalm = now >= doubtsMapUntil && !holdsCalls && procedures.unstartedCount == 0 && knowsLeaders
    return isCalm ? configuration.catalogRefreshInterval : .milliseconds(10)
  }

  public func takeEffects() -> CoordinatorEffects {
    var effects = CoordinatorEffects()
    readerOfTurn = nil
    for position in links.indices where !links[position].abandoned.isEmpty {
      let frames = OperationFrame.encode(abandoned: exchange(&links[position].abandoned, with: []))
      for frame in frames { effects.frames.append((links[position].node, frame)) }
    }
    for position in links.indices where !links[position].outbound.isEmpty {
      var frames: [[UInt8]] = OperationFrame.encode(links[position].outbound)
      if !links[position].timed.isEmpty {
        frames = OperationFrame.encode(timed: links[position].timed) + frames
        links[position].timed = []
      }
      links[position].outbound.removeAll(keepingCapacity: true)
      for frame in frames { effects.frames.append((links[position].node, frame)) }
    }
    swap(&effects.outcomes, &outcomes)
    return effects
  }

  func adopt(_ answer: Answer) {
    guard case .catalog(let bytes?) = answer, let newer = try? decoder.decode(bytes), newer.version >= catalog.version
    else {
      return
    }
    catalog = newer
    for member in newer.members?.members ?? [] where !links.contains(where: { $0.node == member.node }) {
      links.append(NodeLink(node: member.node))
    }
  }

  private func learnLeader(of shard: ShardID, from response: Response, by node: NodeID, now: Instant) {
    switch response.answer {
    case .refused(.notLeader(let leader)):
      heard(of: leader, from: node, term: response.term, of: shard)
    case .refused(.wrongShard): if !directory.isClosed(shard) { doubtMap(now: now) }
    case .refused(.outcomeUnknown), .refused(.overloaded), .refused(.failed): break
    default: learn(Leader(node: node, term: response.term, isCertain: true), of: shard)
    }
  }

  /// Keeps the catalog and the knowledge of leaders fresh without a call that needs them.
  func askForCatalog(now: Instant) {
    catalogAskedAt = now
    guard let node = target(for: .metadata) else { return }
    catalogAsks += 1
    versionAtRequest = catalog.version
    let read = Operation.catalogRead(version: doubtsCatalog ? 0 : catalog.version)
    catalogRequest = (enqueue(read, shard: .metadata, to: node), node)
    probeLeaders(now: now)
  }
}
