internal import ReportKit

/// One kind of operation in one of two compared runs.
struct ComparedRun {
  let operation: OperationReport
  /// Without the warm-up, and without a piece of a second at the end.
  private let seconds: [(values: SecondValues, lengthSeconds: Double)]
  /// Of all kinds, because a rare kind may have missed a stall.
  private let slowestMs: Double

  /// - Parameter kind: nil for all kinds together.
  init(_ report: RunReport, kind: Int?) {
    operation = kind.map { report.operations[$0] } ?? report.total
    slowestMs = report.total.latency.maxMs
    seconds = report.seconds.filter { !$0.isWarmUp && $0.lengthSeconds >= 0.5 }.map { second in
      (kind.map { second.kinds[$0] } ?? second.total, second.lengthSeconds)
    }
  }

  func series(_ metric: ComparedMetric) -> [Double] {
    seconds.compactMap { metric.value(of: $0.values, lengthSeconds: $0.lengthSeconds) }
  }

  /// Whether this run has a stall that the other lacks, or clearly more of them.
  ///
  /// - Parameter marginMs: by which a stall exceeds what is usual. It is twice as long too.
  func stalls(beyond other: ComparedRun, marginMs: Double) -> Bool {
    func stallMs(over usualMs: Double) -> Double { max(usualMs + marginMs, 2 * usualMs) }
    if operation.latency.maxMs >= stallMs(over: other.slowestMs) { return true }
    let slowest = [self, other].map { $0.series(.max) }
    let level = stallMs(over: slowest.map { $0.value(at: 0.5) }.max() ?? 0)
    let counts = slowest.map { Double($0.count { $0 >= level }) }
    return counts[0] >= 2 * counts[1] * Double(seconds.count) / Double(max(other.seconds.count, 1)) + 3
  }
}

extension [Double] {
  /// 0 if it is empty.
  func value(at quantile: Double) -> Double { isEmpty ? 0 : sorted()[Int(Double(count - 1) * quantile + 0.5)] }
}
