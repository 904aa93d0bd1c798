/// Explains the tail of the calls that another program makes. The attempts of one call of its SDK are one operation. Pure.
package struct ObservedTail {
  package struct Attempt {
    package let kind: String
    package let seconds: ClosedRange<Double>
    /// Equal for the attempts of one operation. Nil if the SDK does not tell.
    package var operation: Int?
    /// The header `Server-Timing`.
    package var timing: String?
    /// Nil unless the attempt failed so that another might succeed.
    package var failure: (type: String, reasons: [String])?

    package init(kind: String, seconds: ClosedRange<Double>) {
      self.kind = kind
      self.seconds = seconds
    }
  }

  private struct Open {
    let kind: String
    let fromSeconds: Double
    var toSeconds: Double
    var time = TimedOperation()
  }

  private struct Kind {
    var profile = TailProfile()
    var times = Times()
    var errors = 0
  }

  private static let openMax = 10_000
  private static let kindsMax = 100

  /// Failed operations that the SDK may still retry.
  private var open: [Int: Open] = [:]
  private var kinds: [String: Kind] = [:]
  private var cluster = ClusterWatch()
  private var isOfGantry = false

  package init() {}

  package mutating func add(_ attempt: Attempt) {
    let start = attempt.seconds.lowerBound
    let end = attempt.seconds.upperBound
    var operation =
      attempt.operation.flatMap { open.removeValue(forKey: $0) }
      ?? Open(kind: attempt.kind, fromSeconds: start, toSeconds: start)
    if start > operation.toSeconds { operation.time.addBackOff(ms: (start - operation.toSeconds) * 1_000) }
    let timing = attempt.timing.flatMap(ServerTiming.init)
    if let timing {
      isOfGantry = true
      cluster.see(timing, atSeconds: end)
    }
    let failure = attempt.failure.map { TimePart(afterError: $0.type, reasons: $0.reasons) }
    operation.time.addAttempt(ms: (end - start) * 1_000, timing: timing, failure: failure, isTransient: true)
    operation.toSeconds = end
    guard failure != nil, let key = attempt.operation, open.count < Self.openMax else { return close(operation) }
    open[key] = operation
  }

  /// Nil without operations.
  ///
  /// - Parameter origin: the times of events count from here.
  package func report(origin: Double) -> TailReport? {
    var all = self
    for operation in open.values { all.close(operation) }
    let patterns = all.kinds.sorted { $0.key < $1.key }.map { name, kind in
      PatternTail(kind: name, operations: kind.times.count, errors: kind.errors, kind.times.summary, kind.profile)
    }
    var events = cluster.events
    for index in events.indices { events[index].atSeconds -= origin }
    return TailReport(patterns: patterns, events: events, isOfGantry: isOfGantry)
  }

  private mutating func close(_ operation: Open) {
    guard kinds.count < Self.kindsMax || kinds[operation.kind] != nil else { return }
    let ms = max(0, operation.toSeconds - operation.fromSeconds) * 1_000
    var kind = kinds.removeValue(forKey: operation.kind) ?? Kind()
    kind.profile.record(operation.time.parts, latencyMs: ms, failure: operation.time.failure)
    kind.times.record(UInt64(ms * 1e6))
    if operation.time.failure != nil { kind.errors += 1 }
    kinds[operation.kind] = kind
  }
}
