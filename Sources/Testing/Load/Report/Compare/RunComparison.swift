internal import ReportKit

/// What changed from one run to another, and whether it is more than noise.
public struct RunComparison: Sendable {
  /// The raw values are in the JSON.
  enum Outcome: String {
    case worse, better, same
    case cannotTell = "cannot tell"
  }

  /// What does not count. The defaults cover what a shared machine does to equal runs.
  public struct Tolerance: Sendable {
    /// Of a lasting change.
    public var percent = 30.0
    public var stallMs = 500.0

    public init() {}

    func factor(of metric: ComparedMetric) -> Double {
      let factor = 1 + percent / 100
      return metric.isOfTail ? factor * factor : factor
    }
  }

  /// How a run is called in the answer, such as its file.
  let names: (before: String, after: String)
  let runs: (before: RunReport, after: RunReport)
  let tolerance: Tolerance
  /// Why the runs may not be comparable.
  let warnings: [String]
  /// By kind, in the order of the first run, all together at the end.
  let differences: [MetricChange]

  /// - Parameters:
  ///   - before: compared with `after`; an improvement is one of `after`.
  ///   - names: of the two, for the answer.
  public init(
    _ before: RunReport, _ after: RunReport, names: (before: String, after: String),
    tolerance: Tolerance = Tolerance()
  ) {
    var pairs: [(left: Int?, right: Int?)] = before.operations.enumerated().compactMap { place, operation in
      after.operations.firstIndex { $0.kind == operation.kind }.map { (place, $0) }
    }
    if max(before.operations.count, after.operations.count) != 1 || pairs.isEmpty { pairs.append((nil, nil)) }
    self.names = names
    self.tolerance = tolerance
    runs = (before, after)
    warnings = Self.warnings(before, after)
    differences = pairs.flatMap { pair in
      let left = ComparedRun(before, kind: pair.left)
      let right = ComparedRun(after, kind: pair.right)
      return ComparedMetric.allCases.map { MetricChange($0, from: left, to: right, tolerance) }
    }
  }

  /// Whether the second run is shown to be no worse.
  public var passes: Bool { outcome == .same || outcome == .better }

  var outcome: Outcome {
    if differences.contains(where: \.isWorse) { return .worse }
    if doubt != nil { return .cannotTell }
    return differences.contains(where: \.counts) ? .better : .same
  }

  /// Why the runs cannot show that the second is no worse.
  var doubt: String? {
    for (name, report) in [("A", runs.before), ("B", runs.after)] {
      let seconds = ComparedRun(report, kind: nil).series(.p50).count
      if report.isInterrupted { return "\(name) was interrupted" }
      guard seconds < NoiseTest.secondsMin || report.total.count < ComparedMetric.p99.operationsMin else { continue }
      return "\(name) has \(report.total.count) operations in \(seconds) s, and a comparison needs "
        + "\(ComparedMetric.p99.operationsMin) in \(NoiseTest.secondsMin) s"
    }
    let open = differences.suffix(ComparedMetric.allCases.count).first {
      [.p50, .throughput].contains($0.metric) && $0.isLarge && $0.isBetter == false
    }
    return open.map { "the \($0.metric.rawValue) is worse, but the seconds vary too much; repeat both runs for longer" }
  }

  private static func warnings(_ before: RunReport, _ after: RunReport) -> [String] {
    let (left, right) = (before.settings, after.settings)
    var warnings: [String] = []
    func note(_ what: String, _ values: (String, String)) {
      if values.0 != values.1 { warnings.append("\(what) differ: \(values.0) and \(values.1)") }
    }
    if left.isOpenLoop != right.isOpenLoop {
      warnings.append(
        "one run is an open loop and the other a closed one: their latencies do not measure the same, since "
          + "closed-loop tails hide stalls")
    }
    for (name, report) in [("A", before), ("B", after)] {
      if let text: String = report.interruptionText { warnings.append("\(name) was \(text)") }
    }
    note("workloads", (left.workload, right.workload))
    if let one: [String] = left.overrides, let other: [String] = right.overrides {
      note("values of --set", (list(one), list(other)))
    }
    note("seeds", ("\(left.seed)", "\(right.seed)"))
    note("numbers of clients", ("\(left.clients)", "\(right.clients)"))
    if let one = left.rate, let other = right.rate {
      note("rates", (Decimals.shortest(one, 2) + " /s", Decimals.shortest(other, 2) + " /s"))
    }
    note("stages", (left.stages.isEmpty ? "none" : left.stages, right.stages.isEmpty ? "none" : right.stages))
    note("durations", (seconds(left.durationMs), seconds(right.durationMs)))
    note("warm-ups", (seconds(left.warmUpMs), seconds(right.warmUpMs)))
    note("kinds of operation", (kinds(before), kinds(after)))
    return warnings
  }

  /// The order of the options does not count, unless a key is given twice: then its last value does.
  private static func list(_ overrides: [String]) -> String {
    let byKey: [Substring: String] = Dictionary(overrides.map { ($0.prefix { $0 != "=" }, $0) }) { _, last in last }
    return byKey.isEmpty ? "none" : byKey.values.sorted().joined(separator: " ")
  }

  private static func seconds(_ milliseconds: Double) -> String { Decimals.shortest(milliseconds / 1000, 1) + " s" }

  private static func kinds(_ report: RunReport) -> String { report.operations.map(\.kind).joined(separator: ", ") }
}
