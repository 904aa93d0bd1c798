public import ReportKit

/// What a load was, and what it measured. Times are in milliseconds; latencies of an open loop count from the intended
/// start of an operation.
public struct RunReport: Sendable, Equatable {
  public var settings: RunSettings
  /// When the measured time began, ISO 8601 in UTC.
  public var startedAt: String
  /// Measured time, without the warm-up.
  public var elapsedMs: Double
  /// A signal ended the load early. Its figures and assertions say nothing of the rest.
  public var isInterrupted: Bool = false
  /// One for each kind of operation, in the workload's order.
  public var operations: [OperationReport] = []
  /// All kinds together.
  public var total: OperationReport
  public var seconds: [SecondReport] = []
  public var errors: [ErrorCount] = []
  /// Attempts beyond the first of a call.
  public var retries = 0
  /// As the service told it; nil where it was not asked for.
  public var consumedCapacity: Double?
  /// CPU time that this process spent for one operation, its own user and system time.
  public var cpuMicrosecondsPerOperation: Double
  /// Operations that a rate asked for and that were not begun before the end, or not answered when the load was interrupted.
  public var missed = 0

  /// The share of what was due that was answered well, of 1; nil where that is not known.
  public var goodShare: Double? {
    let due = total.count + missed
    return total.answeredWell.flatMap { due > 0 ? Double($0) / Double(due) : nil }
  }

  public var assertions: [AssertionResult] = []
  /// Nil if the service reported no consumed capacity.
  public var cost: CostEstimate?
  /// What ``cost`` is calculated from. It is not part of the JSON.
  package var billedCalls: [BilledCalls] = []
  /// They are not part of the JSON.
  var samples: [OperationSample] = []
  /// Of the last run of a search for a rate.
  var rateFinding: RateFinding?
  /// Nil if no operation was timed.
  package var tail: TailReport?
  var forecast: ThrottlingForecast?
  /// Nil unless the run is a part of a load.
  var histograms: RunHistograms?
}

/// How a load was run.
public struct RunSettings: Sendable, Equatable, Decodable {
  public var workload: String
  /// What `--set` changed in the workload, each as `key=value`. Nil in reports of earlier releases.
  public var overrides: [String]?
  public var seed: UInt64
  public var endpoints: [String]
  public var clients: Int
  /// How many an open loop may have while answers stay out; nil: no more.
  public var clientsMax: Int?
  /// Operations a second of an open loop, the highest where there are stages; nil: a closed loop.
  public var rate: Double?
  /// As given: `ramp 100..1000 10s, hold 30s`; empty where there are none.
  public var stages: String = ""
  public var durationMs: Double
  public var warmUpMs: Double
  /// An answer that comes later counts as none.
  public var answerWithinMs = LoadLimits.goodAnswerMs
  /// Nil unless several generators share the load. The rate and the stages are those of all.
  package var part: LoadPart?

  public var isOpenLoop: Bool { rate != nil }

  private enum CodingKeys: String, CodingKey {
    case workload, seed, endpoints, clients, clientsMax, stages, durationMs, warmUpMs, answerWithinMs, part
    case overrides = "set"
    case rate = "ratePerSecond"
  }
}

/// What one kind of operation came to.
public struct OperationReport: Sendable, Equatable, Decodable {
  public var kind: String
  /// Operations answered, well or with an error.
  public var count = 0
  public var errors = 0
  /// Without an error, within ``RunSettings/answerWithinMs`` of when each was due; nil in reports of earlier releases.
  public var answeredWell: Int?
  /// Operations that were too late and had not even been sent at the end of the load, or had no answer when it was interrupted.
  /// Those that could still have been answered in time are left out.
  public var unsent = 0
  public var perSecond = 0.0
  public var latency: LatencySummary
  /// From the moment of sending; the same as ``latency`` in a closed loop.
  public var serviceTime: LatencySummary
  /// Successful operations with a read that found nothing.
  public var empty = 0
  /// Operations that ended with an error that the workload expects.
  public var refused = 0
  /// ``latency`` without the failed operations; nil if none failed, and in reports of earlier releases.
  public var successLatency: LatencySummary?
}

/// Due is what clients wanted: also what was never sent, as nobody was free to send it or its key gave no answer.
extension OperationReport {
  public var due: Int { count + unsent }

  /// Answered without an error, and later than anybody waits.
  public var late: Int { answeredWell.map { max(0, count - errors - $0) } ?? 0 }

  /// What was not answered well: failed, late or never sent.
  public var failures: Int { errors + late + unsent }

  /// The latency that a share of what was due kept; an operation that failed or was never sent is infinitely late.
  ///
  /// - Parameters:
  ///   - quantile: of 1.
  ///   - answered: the same of what was answered.
  package func latencyMs(_ quantile: Double, answered: Double) -> Double {
    guard unsent + errors > 0 else { return answered }
    let place = quantile * Double(due) / Double(count - errors)
    return (successLatency ?? latency).percentiles.first { $0.quantile >= place }?.valueMs ?? .infinity
  }

  /// Why a latency is infinite: `3 of 40 operations failed`.
  var lossText: String {
    let causes = (errors > 0 ? ["failed"] : []) + (unsent > 0 ? ["were never sent"] : [])
    return "\(errors + unsent) of \(due) operations " + causes.joined(separator: " or ")
  }

  /// That of 99 % of what was due.
  public var p99OfDueMs: Double { latencyMs(0.99, answered: latency.p99Ms) }

  /// Why operations were not answered well: `3 failed, 2 came later than 1 s, 40 were never sent`; empty where all were.
  ///
  /// - Parameter withinMs: as ``RunSettings/answerWithinMs``.
  public func failureText(withinMs: Double) -> String {
    let parts = [
      errors > 0 ? "\(errors) failed" : nil,
      late > 0 ? "\(late) came later than \(Decimals.shortest(withinMs / 1_000, 3)) s" : nil,
      unsent > 0 ? "\(unsent) were never sent" : nil,
    ]
    return parts.compactMap(\.self).joined(separator: ", ")
  }
}

/// One second of a run.
public struct SecondReport: Sendable, Equatable, Decodable {
  /// Its end, counted from the beginning of the measured time; zero or below in the warm-up.
  public var atSeconds: Double
  /// The last one of a run may be shorter than a second.
  public var lengthSeconds = 1.0
  /// All kinds together.
  public var total: SecondValues
  /// One for each kind of operation, in the order of ``RunReport/operations``.
  public var kinds: [SecondValues] = []
  /// At its end.
  public var backlog = Backlog()
  /// Successes that came too late to count. For progress; it is not part of the JSON.
  package var late = 0

  public var isWarmUp: Bool { atSeconds <= 0 }

  private enum CodingKeys: String, CodingKey {
    case atSeconds, lengthSeconds, total, kinds
    case backlog = "waiting"
  }
}

/// Operations that were due and had no answer at a moment.
public struct Backlog: Sendable, Equatable, Decodable {
  public var operations = 0
  /// Those of them that had not been sent.
  public var unsent = 0
  /// For how long the first of them had been due.
  public var longestMs = 0.0

  public init(operations: Int = 0, unsent: Int = 0, longestMs: Double = 0) {
    (self.operations, self.unsent, self.longestMs) = (operations, unsent, longestMs)
  }

  /// For people: `540 wait, the longest for 9.0 s`; nil where none waits for long.
  public var text: String? {
    guard longestMs >= LoadLimits.goodAnswerMs else { return nil }
    let unsentText = unsent > 0 ? " (\(unsent) not sent yet)" : ""
    return "\(operations) wait\(unsentText), the longest for \(Decimals.fixed(longestMs / 1_000, 1)) s"
  }
}

/// What was answered within a second.
public struct SecondValues: Sendable, Equatable, Decodable {
  public var operations = 0
  public var errors = 0
  public var p50Ms = 0.0
  public var p95Ms = 0.0
  public var p99Ms = 0.0
  public var p999Ms = 0.0
  public var maxMs = 0.0
}

public struct ErrorCount: Sendable, Equatable, Decodable {
  /// The service's code, or why there was no answer: `timeout`, `connection`.
  public var type: String
  public var count: Int
  /// The workload foresees it, such as a condition that another client made false; not among
  /// ``OperationReport/errors``.
  public var isExpected = false

  /// The order of a report: the most frequent first.
  static func precedes(_ left: ErrorCount, _ right: ErrorCount) -> Bool {
    (right.count, left.type) < (left.count, right.type)
  }
}

/// A threshold, and whether it was kept.
public struct AssertionResult: Sendable, Equatable, Decodable {
  public var text: String
  public var isHeld: Bool
  /// What was measured, with its unit.
  public var measured: String

  package init(text: String, isHeld: Bool, measured: String) {
    self.text = text
    self.isHeld = isHeld
    self.measured = measured
  }
}
