internal import Environment
internal import ReportKit
internal import TableKit

/// Chooses the operations of one loop that are timed, and adds up where each spends its time.
struct TailRecorder {
  /// A loop that misses its tick by so much has stood still.
  private static let stallMin = Span.milliseconds(UInt64(LoadLimits.tickMs) + 30)
  private static let stallsMax = 64

  /// By kind.
  private(set) var profiles: [TailProfile]
  private(set) var refused: [RefusedCalls]
  private(set) var cluster = ClusterWatch()
  /// Whether an answer has told of its time.
  private(set) var isGantry = false
  private let threads: Double
  /// The measured operations so far, and when the first was due.
  private var begun = 0
  private var firstDue: Instant?
  /// When the next operation of each kind may be timed.
  private var dueAt: [Instant]
  /// By client.
  private var timed: [Int: TimedOperation] = [:]
  private var aliveAt: Instant?
  private var stalls: [(from: Instant, to: Instant)] = []

  init(kinds: Int, threads: Int) {
    profiles = Array(repeating: TailProfile(), count: kinds)
    refused = Array(repeating: RefusedCalls(), count: kinds)
    dueAt = Array(repeating: .zero, count: kinds)
    self.threads = Double(threads)
  }

  /// Returns whether the operation that a client has just begun is timed.
  mutating func begins(_ client: DriverClient) -> Bool {
    guard client.isMeasured, let kind = client.operation?.kind else { return false }
    begun += 1
    guard client.intended >= dueAt[kind] else { return false }
    dueAt[kind] = client.intended + gap(at: client.intended)
    let wait = TimePart(client.freedAt > client.intended ? .backlog : .generator)
    timed[client.number] = TimedOperation(parts: [wait: client.began.since(client.intended).milliseconds])
    return true
  }

  /// Between two timed operations of a kind. It follows the load's mean rate, so a stall does not change it at once.
  private mutating func gap(at due: Instant) -> Span {
    let first = firstDue ?? due
    firstDue = first
    let rate = Double(begun) * threads / max(due.since(min(first, due)).milliseconds / 1_000, 0.1)
    let perSecond = max(
      LoadLimits.timedPerSecondMax * min(1, LoadLimits.lightRate / rate), LoadLimits.timedPerSecondMin)
    return Span(nanoseconds: UInt64(Double(dueAt.count) * threads * 1e9 / perSecond))
  }

  mutating func answered(_ client: DriverClient, _ answer: borrowing WireAnswer, now: Instant, since start: Instant) {
    let timing = answer.timing.flatMap(ServerTiming.init)
    if let timing {
      isGantry = true
      cluster.see(timing, atSeconds: now.since(start).milliseconds / 1_000)
    }
    timed[client.number]?.addAttempt(
      ms: now.since(client.sent).milliseconds, timing: timing, failure: answer.failure.map(TimePart.init(after:)),
      isTransient: answer.failure?.isTransient == true)
    if let refusal = answer.failure, TimePart(after: refusal).cause != .retries { keep(refusal, client) }
  }

  /// The client waits before its next attempt.
  mutating func backsOff(_ client: DriverClient, for delay: Span) {
    if timed[client.number]?.failure == nil { keep(.unprocessed, client) }
    timed[client.number]?.addBackOff(ms: delay.milliseconds)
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

  private mutating func keep(_ failure: WireFailure, _ client: DriverClient) {
    guard let operation = client.operation, operation.run?.isAtMadeUpCall ?? true else { return }
    refused[operation.kind].keep(operation.call, failure)
  }
}

extension TailReport {
  /// Nil if no operation was timed.
  init?(_ report: RunReport, _ recorders: [TailRecorder], designs: [TableDesign]) {
    let patterns: [PatternTail] = report.operations.enumerated().map { kind, operation in
      let profile = recorders.reduce(into: TailProfile()) { $0.add($1.profiles[kind]) }
      let refused = recorders.reduce(into: RefusedCalls()) { $0.add($1.refused[kind]) }
      var pattern = PatternTail(
        kind: operation.kind, operations: operation.count, errors: operation.errors, operation.latency, profile)
      pattern.keys = refused.keys(among: designs).mapValues { PatternTail.Key(text: $0.description, json: $0.json) }
      return pattern
    }
    let isOfGantry: Bool = recorders.contains(where: \.isGantry)
    self.init(patterns: patterns, events: recorders.flatMap(\.cluster.events), isOfGantry: isOfGantry)
  }
}
