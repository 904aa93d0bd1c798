internal import ReportKit

/// Why a text is no assertion, or one that says nothing about a run.
public struct AssertionError: Error, Equatable, Sendable, CustomStringConvertible {
  public var description: String

  init(_ description: String) { self.description = description }
}

/// A threshold for a run: `p99<10ms`, `errors==0`, `errors<1%`, `read.p99.9<=20ms`, `throughput>1000`.
///
/// Clients are asked, not the service: operations that were never sent or answered too late are errors like those that failed,
/// and latencies are those of all that was due. A failed operation is infinitely late, and adds nothing to the throughput.
///
/// Of a kind of operation where one stands before the point, else of all together. Where there
/// were no operations of that kind, every assertion but one about `count` is missed: a run that did nothing has proved
/// nothing.
public struct Assertion: Sendable, Equatable {
  /// Why a run missed it.
  package enum Shortfall: Sendable {
    /// `share` of the operations took `ms` or longer.
    case latency(ms: Double, limitMs: Double, share: Double)
    case lateAnswers
    /// The run did too little in its time.
    case pace
    /// Operations failed, were repeated or found something else than they should.
    case outcomes
  }

  /// As given.
  public let text: String
  let kind: String?
  let metric: AssertionMetric
  let comparison: AssertionComparison
  let limit: Double
  /// Whether the limit is a share of the operations, of 1.
  let isShare: Bool

  /// Throws where the kind of operation is none of the workload's, so that a run need not begin.
  public func check(kinds: [String]) throws(AssertionError) {
    guard let kind, !kinds.contains(kind) else { return }
    throw AssertionError(
      "'\(text)': the workload has no operation '\(kind)'; it has \(kinds.joined(separator: ", "))")
  }

  /// Judges a run. Throws as ``check(kinds:)``.
  public func result(in report: RunReport) throws(AssertionError) -> AssertionResult {
    try check(kinds: report.operations.map(\.kind))
    let operation = report.operations.first { $0.kind == kind } ?? report.total
    guard operation.due > 0 || metric == .count || !metric.isByKind else {
      return AssertionResult(text: text, isHeld: false, measured: "nothing, as there were no operations")
    }
    let measured = value(of: operation, in: report)
    guard measured.isFinite else {
      // Not even a lower bound is kept by what did not come.
      return AssertionResult(text: text, isHeld: false, measured: "no end: \(operation.lossText)")
    }
    if metric.unit == .time || metric == .throughput, operation.errors + operation.refused == operation.count {
      return AssertionResult(text: text, isHeld: false, measured: "none of \(operation.due) operations succeeded")
    }
    return AssertionResult(
      text: text, isHeld: comparison.holds(measured, limit),
      measured: shown(measured, operation, withinMs: report.settings.answerWithinMs))
  }

  /// Of a run that missed it.
  package func shortfall(in report: RunReport) -> Shortfall {
    let operation = report.operations.first { $0.kind == kind } ?? report.total
    let measured = value(of: operation, in: report)
    func latency(share: Double) -> Shortfall {
      if operation.errors > 0 && !measured.isFinite || operation.errors + operation.refused == operation.count {
        return .outcomes
      }
      return limitsRate ? .latency(ms: measured, limitMs: limit, share: share) : .pace
    }
    switch metric {
    case .p50, .mean: return latency(share: 0.5)
    case .p90: return latency(share: 0.1)
    case .p95: return latency(share: 0.05)
    case .p99: return latency(share: 0.01)
    case .p999, .max: return latency(share: 0)
    case .errors:
      let failed = Double(operation.errors) / (isShare ? Double(operation.due) : 1)
      return comparison.holds(failed, limit) ? .lateAnswers : .outcomes
    case .throughput, .missed, .count: return .pace
    case .retries, .empty, .refused: return .outcomes
    }
  }

  private func value(of operation: OperationReport, in report: RunReport) -> Double {
    switch metric {
    case .p50: operation.latencyMs(0.5, answered: operation.latency.p50Ms)
    case .p90: operation.latencyMs(0.9, answered: operation.latency.p90Ms)
    case .p95: operation.latencyMs(0.95, answered: operation.latency.p95Ms)
    case .p99: operation.p99OfDueMs
    case .p999: operation.latencyMs(0.999, answered: operation.latency.p999Ms)
    case .max: operation.latencyMs(1, answered: operation.latency.maxMs)
    case .mean: operation.latencyMs(1, answered: operation.latency.meanMs)
    case .errors, .empty, .refused: Double(counted(in: operation)) / (isShare ? Double(operation.due) : 1)
    case .throughput: operation.perSecond * (1 - Double(operation.errors) / Double(max(1, operation.count)))
    case .retries: Double(report.retries)
    case .missed: Double(report.missed)
    case .count: Double(operation.count)
    }
  }

  private func counted(in operation: OperationReport) -> Int {
    metric == .empty ? operation.empty : metric == .refused ? operation.refused : operation.failures
  }

  private func shown(_ measured: Double, _ operation: OperationReport, withinMs: Double) -> String {
    let losses = operation.errors > 0 ? "; \(operation.lossText)" : ""
    return switch metric.unit {
    case .time: "\(Decimals.shortest(measured, 3)) ms" + losses
    case .perSecond: "\(Decimals.shortest(measured, 1)) a second" + losses
    case .number: Decimals.shortest(measured, 0)
    case .numberOrShare:
      "\(counted(in: operation)) of \(operation.due)"
        + (isShare ? " (\(Decimals.shortest(measured * 100, 3)) %)" : "")
        + (metric == .errors && operation.failures > operation.errors
          ? ": \(operation.failureText(withinMs: withinMs))" : "")
    }
  }
}
