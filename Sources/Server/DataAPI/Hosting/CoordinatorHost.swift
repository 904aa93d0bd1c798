internal import Bytes
public import Catalog
public import Coordinator
public import Environment
public import Messages
public import NIOCore

/// Drives one coordinator machine on one event loop: gives it the time, hands its frames to the network and its
/// outcomes to the operations that wait for them.
///
/// Every method must be called on the loop. The effects of one turn of the loop are taken together at its end, so that
/// a turn sends at most one frame to a node.
public final class CoordinatorHost: CallTarget {
  /// How often the machine is given the time.
  public static let tickIntervalMs: Int64 = 20

  /// A generic container would wrap a bare closure in another one, which takes an allocation.
  private struct Completion {
    let run: (CallOutcome) -> Void
  }

  public let eventLoop: any EventLoop
  private let coordinator: Coordinator
  private let clock: any Clock
  private let regionClock: RegionClock?
  private let send: (NodeID, [UInt8]) -> Void
  private var completions: NumberMap<Completion> = NumberMap()
  private var nextToken: UInt64 = 1
  private var turnEndIsScheduled = false
  private var ticker: RepeatedTask?
  private var strong: StrongRouter?
  private var quorum: CoordinatorHost?
  /// Tells what the process is short of. It is asked once a turn.
  var measurePressure: () -> Pressure = { Pressure() } {
    didSet { quorum?.measurePressure = measurePressure }
  }

  /// - Parameters:
  ///   - clock: the machine's own.
  ///   - regionClock: told what time it is in the region.
  ///   - send: takes one encoded frame for a node. Called on the loop; frames for a node that cannot be reached may be
  ///     dropped, the machine hears of it by ``linkDown(_:)``.
  public init(
    coordinator: Coordinator, eventLoop: any EventLoop, clock: any Clock, regionClock: RegionClock? = nil,
    send: @escaping (NodeID, [UInt8]) -> Void
  ) {
    eventLoop.assertInEventLoop()
    self.coordinator = coordinator
    self.eventLoop = eventLoop
    self.clock = clock
    self.regionClock = regionClock
    self.send = send
  }

  public var catalog: Catalog { coordinator.catalog }

  package var catalogVersion: UInt64 { coordinator.catalog.version }

  public var foundings: Int { coordinator.foundings }

  public var ageTimeMs: UInt64? { coordinator.ageTimeMs(now: clock.now) }

  public var isReady: Bool { coordinator.isReady }

  package func usualItemBytes(of table: TableID) -> Int? { coordinator.usualItemBytes(of: table) }

  package var nodesBehindCuts: [NodeID] { coordinator.nodesBehindCuts }

  /// `completion` runs once, on the loop, in a later turn or at the end of this one.
  public func submit(_ call: Call, _ completion: @escaping (CallOutcome) -> Void) {
    if strong?.takes(call, now: clock.now, completion) != true { submitHere(call, completion) }
  }

  /// Strong tables are served with the help of this second host, whose nodes are the quorum.
  package func useQuorum(_ quorum: CoordinatorHost, from region: String) {
    self.quorum = quorum
    strong = StrongRouter(
      region: region, local: .init(coordinator, submit: submitHere),
      quorum: .init(quorum.coordinator, submit: quorum.submit))
  }

  private func submitHere(_ call: Call, _ completion: @escaping (CallOutcome) -> Void) {
    let token = nextToken
    nextToken += 1
    completions[token] = Completion(run: completion)
    coordinator.submit(call, token: token, now: clock.now)
    scheduleTurnEnd()
  }

  /// As ``submit(_:_:)``, and `completion` also learns which requests were sent for the call.
  package func submitTraced(_ call: Call, _ completion: @escaping (CallOutcome, [CallAttempt]) -> Void) {
    guard let strong, let quorum else { return traceHere(call, completion) }
    var attempts: [CallAttempt] = []
    func lane(_ host: CoordinatorHost) -> StrongRouter.Lane {
      StrongRouter.Lane(host.coordinator) { step, done in
        host.traceHere(step) {
          attempts += $1
          done($0)
        }
      }
    }
    let isStrong = strong.takes(call, now: clock.now, by: (lane(self), lane(quorum))) { completion($0, attempts) }
    if !isStrong { traceHere(call, completion) }
  }

  private func traceHere(_ call: Call, _ completion: @escaping (CallOutcome, [CallAttempt]) -> Void) {
    let token: UInt64 = nextToken
    coordinator.trace(token)
    submitHere(call) { [coordinator] outcome in completion(outcome, coordinator.takeAttempts(of: token)) }
  }

  public func linkUp(_ node: NodeID, isOfEarlierRelease: Bool = false) {
    coordinator.linkUp(node, isOfEarlierRelease: isOfEarlierRelease, now: clock.now)
    scheduleTurnEnd()
  }

  public func linkDown(_ node: NodeID) {
    coordinator.linkDown(node, now: clock.now)
    scheduleTurnEnd()
  }

  public func received(_ frame: [UInt8], from node: NodeID) {
    coordinator.received(frame, from: node, now: clock.now)
    scheduleTurnEnd()
  }

  /// Begins to give the machine the time. Balanced by ``stop()``.
  public func start() {
    let interval = TimeAmount.milliseconds(Self.tickIntervalMs)
    let bound = NIOLoopBound(self, eventLoop: eventLoop)
    ticker = eventLoop.scheduleRepeatedTask(initialDelay: interval, delay: interval) { _ in bound.value.tick() }
  }

  public func stop() {
    ticker?.cancel()
    ticker = nil
    strong = nil
  }

  private func tick() {
    let now = clock.now
    coordinator.tick(now: now, wallTimeMs: clock.wallTimeMs)
    strong?.tick(now: now)
    regionClock?.set(coordinator.timeMs(now: now), at: now)
    takeEffects()
  }

  private func scheduleTurnEnd() {
    guard !turnEndIsScheduled else { return }
    turnEndIsScheduled = true
    eventLoop.assumeIsolated().execute { [self] in
      turnEndIsScheduled = false
      takeEffects()
    }
  }

  private func takeEffects() {
    let effects = coordinator.takeEffects()
    for frame in effects.frames { send(frame.node, frame.bytes) }
    for (token, outcome) in effects.outcomes {
      guard let completion = completions.removeValue(forKey: token) else {
        fatalError("The coordinator answered a call that nobody waits for.")
      }
      completion.run(outcome)
    }
    coordinator.pressure = measurePressure()
  }
}
