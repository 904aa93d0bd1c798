internal import ReportKit

/// One run of a search, and its verdict.
struct RateTrial: Equatable {
  /// Of what was due. A queue that grows can stay below a latency limit for the few seconds of a trial.
  private static let answeredShareMin = 0.98
  private static let overloadedShare = 0.8
  /// If no assertion limits the errors of all operations.
  private static let failedShareMax = 0.01

  let attempt: RateSearch.Attempt
  let report: RunReport
  /// How busy the machine's processors were, of 1.
  let machineShare: Double?
  /// The longest stall of this machine.
  var stallMs = 0.0
  private(set) var missed: [Assertion] = []
  /// Empty if the rate held.
  private(set) var reasons: [String] = []
  private var answeredShare = 1.0

  /// - Parameter limits: the assertions that a higher rate can break.
  init(_ attempt: RateSearch.Attempt, _ report: RunReport, limits: [Assertion], machineShare: Double? = nil) {
    (self.attempt, self.report, self.machineShare) = (attempt, report, machineShare)
    // A rare pattern may not occur in a slow trial.
    for limit in limits where report.operations.first(where: { $0.kind == limit.kind })?.due != 0 {
      guard let result = try? limit.result(in: report), !result.isHeld else { continue }
      missed.append(limit)
      reasons.append("\(result.text): \(result.measured)")
    }
    let seconds = report.seconds.filter { !$0.isWarmUp && $0.atSeconds * 1_000 <= report.settings.durationMs }
    let due = attempt.rate * seconds.reduce(0) { $0 + $1.lengthSeconds }
    // Some operations always cross the edges of that time.
    if due > 0 { answeredShare = Double(seconds.reduce(5) { $0 + $1.total.operations }) / due }
    guard reasons.isEmpty else { return }
    let total = report.total
    if answeredShare < Self.answeredShareMin {
      reasons = ["the answers reached only \(Decimals.percent(answeredShare)) of the rate"]
    } else if !limits.contains(where: { $0.metric == .errors && $0.kind == nil }),
      Double(total.failures) > Double(total.due) * Self.failedShareMax
    {
      reasons = ["of \(total.due) operations, \(total.failureText(withinMs: report.settings.answerWithinMs))"]
    }
  }

  var rate: Double { attempt.rate }
  var isHeld: Bool { reasons.isEmpty }

  var outcome: RateSearch.Outcome {
    if isHeld { return .held }
    if answeredShare < Self.overloadedShare { return .overloaded }
    let isMostlyQuick = missed.allSatisfy { $0.metric.unit == .time && report.total.latency.p50Ms < $0.limit }
    guard !missed.isEmpty, isMostlyQuick, report.total.errors == 0 else { return .missed }
    // A stall explains the miss if it alone takes a usual answer beyond the limit.
    return missed.allSatisfy { report.total.latency.p50Ms + stallMs >= $0.limit } ? .disturbed : .slowTail
  }

  var verdict: String {
    if isHeld { return attempt.isConfirmation ? "confirmed" : "held" }
    let stall = outcome == .disturbed ? "; this machine stalled for \(Int(stallMs)) ms" : ""
    return "\(attempt.isConfirmation ? "not confirmed" : "missed") (\(reasons.joined(separator: "; "))\(stall))"
  }
}

extension Assertion {
  /// Whether a rate that is high enough breaks it.
  package var limitsRate: Bool {
    guard ![.throughput, .count, .empty].contains(metric) else { return false }
    return comparison == .below || comparison == .atMost || (comparison == .equal && limit == 0)
  }
}
