internal import Environment

/// Chooses the operations of one loop that are timed, and adds up where each spends its time.
struct TailRecorder {
  private struct Timed {
    var parts: [TimePart: Double] = [:]
    /// The last one of its attempts.
    var failure: TimePart?
  }

  /// A loop that misses its tick by so much has stood still.
  private static let stallMin = Span.milliseconds(UInt64(LoadLimits.tickMs) + 30)
  private static let stallsMax = 64

  /// By kind.
  private(set) var profiles: [TailProfile]
  private(set) var cluster = ClusterWatch()
  /// Whether an answer has told of its time.
  private(set) var isGantry = false
  private let gap: Span
  /// When the next operation of each kind may be timed.
  private var dueAt: [Instant]
  /// By client.
  private var timed: [Int: Timed] = [:]
  private var aliveAt: Instant?
  private var stalls: [(from: Instant, to: Instant)] = []

  init(kinds: Int, threads: Int) {
    profiles = Array(repeating: TailProfile(), count: kinds)
    dueAt = Array(repeating: .zero, count: kinds)
    gap = Span(nanoseconds: UInt64(kinds * threads) * 1_000_000_000 / LoadLimits.timedPerSecondMax)
  }

  /// Returns whether the operation that a client has just begun is timed.
  mutating func begins(_ client: DriverClient) -> Bool {
    guard client.isMeasured, let kind = client.operation?.kind, client.intended >= dueAt[kind] else { return false }
    dueAt[kind] = client.intended + gap
    let wait = TimePart(client.freedAt > client.intended ? .backlog : .generator)
    timed[client.number] = Timed(parts: [wait: client.began.since(client.intended).milliseconds])
    return true
  }

  mutating func answered(_ client: DriverClient, _ answer: borrowing WireAnswer, now: Instant, since start: Instant) {
    let spentMs = now.since(client.sent).milliseconds
    let failure = answer.failure.map(TimePart.init)
    timed[client.number]?.failure = failure
    if let timing = answer.timing.flatMap(ServerTiming.init) {
      isGantry = true
      cluster.see(timing, atSeconds: now.since(start).milliseconds / 1_000)
      timed[client.number]?.parts.merge(timing.parts, uniquingKeysWith: +)
      spend(max(0, spentMs - timing.totalMs), on: TimePart(.network, at: timing.coordinator), client)
    } else {
      let isWasted = answer.failure?.isTransient == true
      spend(spentMs, on: (isWasted ? failure : nil) ?? TimePart(.service), client)
    }
    if let refusal = answer.failure, failure?.cause != .retries { keep(refusal, client) }
  }

  /// The client waits before its next attempt. Without a failure, a batch has left items unprocessed.
  mutating func backsOff(_ client: DriverClient, for delay: Span) {
    let failure = timed[client.number]?.failure
    if failure == nil { keep(.unprocessed, client) }
    spend(delay.milliseconds, on: failure ?? TimePart(after: .unprocessed), client)
  }

  mutating func ends(_ client: DriverClient, _ ending: Tally.Ending, now: Instant) {
    guard var done = timed.removeValue(forKey: client.number), let kind = client.operation?.kind else { return }
    isAlive(at: now)
    // While this loop stood still, it seemed to wait for others.
    var stalledMs = stalls.reduce(0) { $0 + min($1.to, now).since(max($1.from, client.intended)).milliseconds }
    stalledMs -= done.parts[TimePart(.generator)] ?? 0
    for cause in [TailCause.backlog, .network, .service] {
      for (part, ms) in done.parts where part.cause == cause && stalledMs > 0 {
        let moved = min(ms, stalledMs)
        done.parts[part] = ms - moved
        done.parts[TimePart(.generator), default: 0] += moved
        stalledMs -= moved
      }
    }
    var failure: TimePart?
    if case .failed(let type) = ending { failure = done.failure ?? TimePart(.retries, at: type) }
    profiles[kind].record(done.parts, latencyMs: now.since(client.intended).milliseconds, failure: failure)
  }

  /// To be called with each tick.
  mutating func isAlive(at now: Instant) {
    defer { aliveAt = now }
    guard let aliveAt, now.since(aliveAt) > Self.stallMin else { return }
    stalls = stalls.suffix(Self.stallsMax - 1) + [(aliveAt, now)]
  }

  private mutating func spend(_ ms: Double, on part: TimePart, _ client: DriverClient) {
    timed[client.number]?.parts[part, default: 0] += ms
  }

  private mutating func keep(_ failure: WireFailure, _ client: DriverClient) {
    guard let operation = client.operation, operation.run?.isAtMadeUpCall ?? true else { return }
    profiles[operation.kind].keep(TailProfile.Refusal(call: operation.call, failure: failure))
  }
}
