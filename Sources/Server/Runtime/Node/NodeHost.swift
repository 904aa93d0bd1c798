import Bytes
package import Catalog
package import Environment
package import Logging
package import Messages
package import NIOCore
package import Node
package import System
import Telemetry
package import Transport

/// A node of another region.
package struct RegionalNode: Hashable, Sendable {
  var region: String
  var node: NodeID

  package init(region: String, node: NodeID) {
    self.region = region
    self.node = node
  }
}

/// Drives one ``Node`` on one event loop: frames in, effects out, blocking work on threads.
///
/// Confined to its loop. Whatever arrives in one turn of the loop is handed to the machine, and the machine's effects
/// are taken once, at the end of the turn.
package final class NodeHost {
  /// How often the machine is given the time.
  static let tickIntervalMs: Int64 = 20

  package let node: Node
  let loop: any EventLoop
  /// Every node of the cluster, by the name of its process.
  var peers: [String: NodeID]
  /// Every node of the other regions, by the name of its process.
  var regional: [String: RegionalNode]
  let clock: any Clock
  let logger: Logger
  let counters: NodeCounters
  /// Called once a second.
  private let showMetrics: () -> Void
  package let regionMetrics: RegionMetrics
  private var readiness: LoopReadiness
  let stop: (NodeFailure) -> Void
  private var workers: WorkerThreads?
  var listener: Listener?
  /// Those of every class, within the region.
  var links: [TransportClass: [NodeID: Dialer]] = [:]
  /// Makes links to a node that came later; nil where its address is none.
  var makeDialer: ((TransportClass, Member) -> Dialer?)?
  /// The same to a node of another region.
  var makeRegionalDialer: ((String, Member) -> Dialer?)?
  /// The addresses of links that the settings do not name, as the members had them.
  var memberAddresses: [NodeID: String] = [:]
  /// The versions of the members that the links follow, of this region (its name is empty) and others.
  var followedVersions: [String: UInt64] = [:]
  /// For operations, to other regions.
  var regionalDialers: [RegionalNode: Dialer] = [:]
  /// One for each other region.
  package var searches: [MemberSearch] = []
  var dialers: [Dialer] { links.values.flatMap(\.values) }
  /// Links that requests come on, by the number that answers are addressed with.
  var connections: [UInt64: Link] = [:]
  var mayHaveSlowLinks: Bool = false
  var nextConnection: UInt64 = 1
  private var localWaiters: [UInt64: (Answer) -> Void] = [:]
  var peerProcesses = PeerProcesses()
  /// The consensus links that other nodes have dialed. They carry no entries from this end, so urgent frames take them.
  var urgentLinks: [NodeID: Link] = [:]
  /// Peers that may know this node only from when it had no data.
  var untoldPeers: [NodeID] = []
  /// Peers that last ran on data of another founding.
  var foreignPeers: Set<NodeID> = []
  private var turnEndIsScheduled = false
  private var leftoverTurnIsScheduled = false
  private var leftoverTurnAt: Instant = Instant(nanoseconds: 0)
  /// For entries that a leader holds back. A weak reference would slow down every count of references to the host.
  private lazy var turnTimer = TurnTimer(loop: loop, clock: clock) { [unowned self] in scheduleTurnEnd() }
  private let unawaited: UnawaitedJob = UnawaitedJob()
  private var ticker: RepeatedTask?
  private var ticks: UInt64 = 0
  private static let ticksPerShow: UInt64 = 50

  /// Requests of this process itself come on this connection.
  private static let localConnection: UInt64 = 0

  package init(
    node: Node, loop: any EventLoop, peers: [String: NodeID], regional: [String: RegionalNode], clock: any Clock,
    logger: Logger, counters: NodeCounters, showMetrics: @escaping () -> Void, regionMetrics: RegionMetrics,
    readiness: LoopReadiness, stop: @escaping (NodeFailure) -> Void
  ) {
    self.node = node
    self.loop = loop
    self.peers = peers
    self.regional = regional
    self.clock = clock
    self.logger = logger
    self.counters = counters
    self.showMetrics = showMetrics
    self.regionMetrics = regionMetrics
    self.readiness = readiness
    self.stop = stop
  }

  // MARK: Life

  package func start(
    listener: Listener, links: [TransportClass: [NodeID: Dialer]], regional: [RegionalNode: Dialer],
    makeDialer: @escaping (TransportClass, Member) -> Dialer?,
    makeRegionalDialer: @escaping (String, Member) -> Dialer?
  ) {
    self.listener = listener
    self.links = links
    self.makeDialer = makeDialer
    self.makeRegionalDialer = makeRegionalDialer
    regionalDialers = regional
    let boundSelf = NIOLoopBound(self, eventLoop: loop)
    let loop = loop
    workers = WorkerThreads { [unawaited, clock] id, error in
      if error == nil, unawaited.keepsEnd(of: id, at: clock.now) { return }
      // An error crosses threads as what it says; its kind decides here, where it was thrown.
      let failure = error.map { ThrownError($0) }
      loop.execute { boundSelf.value.jobFinished(id, failure) }
    }
    for dialer in dialers + regional.values { dialer.start() }
    let interval = TimeAmount.milliseconds(Self.tickIntervalMs)
    ticker = loop.scheduleRepeatedTask(initialDelay: .zero, delay: interval) { _ in boundSelf.value.tick() }
  }

  /// Hands over what the node leads; the result comes when that is done, or after `patience`.
  package func leave(patience: TimeAmount) -> EventLoopFuture<Void> {
    let promise = loop.makePromise(of: Void.self)
    left = promise
    node.leave(now: clock.now)
    endTurn()
    loop.assumeIsolated().scheduleTask(in: patience) { [self] in finishLeaving() }
    return promise.futureResult
  }

  private var left: EventLoopPromise<Void>?

  private func finishLeaving() {
    left?.succeed()
    left = nil
  }

  /// Ends the machine's time and its connections, and returns the threads to be joined elsewhere.
  package func shutdown() -> WorkerThreads? {
    ticker?.cancel()
    ticker = nil
    turnTimer.set(to: nil)
    makeRegionalDialer = nil
    for dialer in dialers + regionalDialers.values { dialer.stop() }
    defer { workers = nil }
    return workers
  }

  // MARK: Events

  private func tick() {
    reportUnawaitedJob()
    node.tick(now: clock.now, wallTimeMs: clock.wallTimeMs)
    workers?.limitWrites(toBytesPerSecond: node.storageBytesPerSecond(now: clock.now))
    ticks += 1
    if ticks % Self.ticksPerShow == 0 {
      showMetrics()
      regionMetrics.showLevels(node)
      searchSilentRegions()
      readiness.state.publish(nodesBehindCuts: namesBehindCuts, of: ObjectIdentifier(self))
    }
    followMembers()
    tellIncarnation()
    // A tick is due after every long turn. Turns of its own would follow each other without a look at the sockets.
    if !leftoverTurnIsScheduled { endTurn() }
  }

  private func jobFinished(_ id: UInt64, _ failure: ThrownError?) {
    guard workers != nil else { return }
    node.jobFinished(id, error: failure?.error, now: clock.now)
    scheduleTurnEnd()
  }

  private func reportUnawaitedJob() {
    guard let (job, endedAt) = unawaited.takeBack() else { return }
    node.jobFinished(job, error: nil, now: endedAt)
  }

  /// One operation of this process itself, such as a checksum ordered over the admin port.
  package func submit(_ operation: Operation, shard: ShardID, completion: @escaping (Answer) -> Void) {
    let id = nextConnection
    nextConnection += 1
    localWaiters[id] = completion
    let request = Request(id: id, shard: shard, operation: operation)
    node.received([request], connection: Self.localConnection, now: clock.now)
    scheduleTurnEnd()
  }

  /// Orders a checksum of every shard that this node leads; `completion` gets the log index of each.
  package func proposeChecksums(_ completion: @escaping ([(shard: ShardID, index: UInt64)]) -> Void) {
    let shards = node.ledShards
    guard !shards.isEmpty else { return completion([]) }
    var left = shards.count
    var proposed: [(shard: ShardID, index: UInt64)] = []
    for shard in shards {
      submit(.checksum, shard: shard) { answer in
        if case .checksumAt(let index) = answer { proposed.append((shard, index)) }
        left -= 1
        if left == 0 { completion(proposed.ordered { $0.shard < $1.shard }) }
      }
    }
  }

  func scheduleTurnEnd() {
    guard !turnEndIsScheduled else { return }
    turnEndIsScheduled = true
    loop.assumeIsolated().execute { [self] in
      turnEndIsScheduled = false
      endTurn()
    }
  }

  /// The loop looks at its sockets only when no task and no timer is due. So a pause follows each turn that leaves work.
  ///
  /// Sends and a tick wait behind a long turn, and would use up a short pause. So the pause grows with the turn.
  private func scheduleTurnSoon(afterTurnSince began: Instant) {
    let now: Instant = clock.now
    let share: Span = Span(nanoseconds: now.since(began).nanoseconds / Self.pauseShare)
    leftoverTurnAt = now + max(Self.leftoverDelay, share)
    if !leftoverTurnIsScheduled { awaitLeftoverTurn() }
  }

  private func awaitLeftoverTurn() {
    leftoverTurnIsScheduled = true
    let pause: Span = leftoverTurnAt.since(clock.now)
    loop.assumeIsolated().scheduleTask(in: .nanoseconds(Int64(pause.nanoseconds))) { [self] in
      leftoverTurnIsScheduled = false
      // Another turn may have come in between.
      if clock.now < leftoverTurnAt { awaitLeftoverTurn() } else { endTurn() }
    }
  }

  private static let leftoverDelay: Span = .microseconds(200)
  private static let pauseShare: UInt64 = 16

  private func endTurn() {
    guard let workers else { return }
    reportUnawaitedJob()
    blockSlowConnections()
    let began: Instant = clock.now
    let effects = node.takeEffects(now: began)
    if let failure = effects.failure { return stop(failure) }
    for notice in effects.notices { log(notice) }
    // Before a thread is woken, which may take this one's core: the followers' syncs end later than this node's.
    for (node, bytes, isUrgent) in effects.consensus {
      let link = isUrgent ? urgentLinks[node] : nil
      (link ?? links[.consensus]?[node]?.link)?.sendAtOnce(bytes)
    }
    for (node, bytes) in effects.bulk { links[.bulk]?[node]?.link?.send(bytes) }
    for (node, requests) in effects.requests { ask(requests, of: node) }
    for (region, node, requests) in effects.regional { ask(requests, of: RegionalNode(region: region, node: node)) }
    for (connection, responses) in effects.responses { answer(connection, responses) }
    if let job: UInt64 = effects.unawaitedJob { unawaited.allow(job) }
    for job in effects.jobs { workers.run(job) }
    if effects.hasMore { scheduleTurnSoon(afterTurnSince: began) }
    turnTimer.set(to: effects.turnDueAt)
    counters.turns.add()
    readiness.update(node.isReady)
    showIncarnation()
    if left != nil, !node.leadsAnything { finishLeaving() }
  }

  private func log(_ notice: NodeNotice) {
    var metadata: Logger.Metadata = ["text": "\(notice.text)"]
    if let shard = notice.shard { metadata["shard"] = "\(shard.rawValue)" }
    logger.warning("replicas change", metadata: metadata)
  }

  /// A frame that finds no room is never sent: the peer learns it by the end of the link, not by waiting.
  func send(_ frame: [UInt8], on link: Link?) {
    guard let link, link.sendAtOnce(frame) == .queueFull else { return }
    logger.warning("a peer reads its link too slowly", metadata: ["peer": "\(link.peer.process)"])
    link.close()
  }

  func answer(_ connection: UInt64, _ responses: [Response]) {
    guard connection == Self.localConnection else {
      counters.answers.add(UInt64(responses.count))
      guard let link = connections[connection] else { return }
      if node.isTiming {
        let timings: [RequestTiming] = node.takeTimings(of: responses, connection: connection)
        for frame: [UInt8] in OperationFrame.encode(timings: timings) { send(frame, on: link) }
        if node.isMerging {
          for frame in OperationFrame.encode(merging: timings.map(\.request)) { send(frame, on: link) }
        }
      }
      for frame in OperationFrame.encode(responses) { send(frame, on: link) }
      if link.queuedBytes > Self.shortQueueBytesMax { mayHaveSlowLinks = true }
      return
    }
    for response in responses { localWaiters.removeValue(forKey: response.id)?(response.answer) }
  }
}

/// What a job threw, carried from its thread to the loop.
///
/// `@unchecked Sendable`: made on the job's thread, read on the loop after it; never shared.
struct ThrownError: @unchecked Sendable {
  let error: any Error

  init(_ error: any Error) { self.error = error }
}
