/// How one figure of one kind of operation has changed between two runs.
///
/// A change can be proven in three ways: most seconds show it, one run has a stall, or too many operations failed for chance.
struct MetricChange: Sendable {
  /// A one-sided chance of 1 %, in standard deviations.
  private static let deviationMin = 2.33
  /// A stall costs little throughput, but that loss is real.
  private static let stalledThroughputFactor = 1.03

  let kind: String
  let metric: ComparedMetric
  let before: Double
  let after: Double
  private(set) var verdict = NoiseTest.Verdict.tooShort
  /// Whether it is proven, and beyond the tolerance.
  private(set) var counts = false
  private(set) var isOfStall = false
  /// Whether the figures differ by more than the tolerance, proven or not.
  private(set) var isLarge = false

  /// Nil where nothing changed.
  var isBetter: Bool? { before == after ? nil : (after > before) == metric.isBetterWhenHigher }
  var isWorse: Bool { counts && isBetter == false }

  init(_ metric: ComparedMetric, from left: ComparedRun, to right: ComparedRun, _ allowed: RunComparison.Tolerance) {
    kind = left.operation.kind
    self.metric = metric
    before = metric.value(of: left.operation)
    after = metric.value(of: right.operation)
    let tolerance = allowed.factor(of: metric)
    let factor = Self.factor(before, after)
    isLarge = factor > tolerance
    guard min(left.operation.due, right.operation.due) > 0 else { return }
    if metric == .errors {
      judgeErrors(left.operation, right.operation)
      return
    }
    let (worse, better) = isBetter == false ? (right, left) : (left, right)
    let hasStall = worse.stalls(beyond: better, marginMs: allowed.stallMs)
    isOfStall = hasStall && (metric == .throughput ? factor > Self.stalledThroughputFactor : isLarge && metric != .p50)
    if isOfStall {
      verdict = .moreThanNoise
      counts = true
    } else if min(left.operation.count, right.operation.count) >= metric.operationsMin {
      judgeSeconds(left.series(metric), right.series(metric), tolerance: tolerance)
    }
  }

  private mutating func judgeSeconds(_ left: [Double], _ right: [Double], tolerance: Double) {
    verdict = NoiseTest.verdict(left, right)
    // Seconds that drift count as few. But those of the two runs may hardly overlap.
    let areApart = left.value(at: 0.8) < right.value(at: 0.2) || right.value(at: 0.8) < left.value(at: 0.2)
    if areApart, isLarge, min(left.count, right.count) >= NoiseTest.secondsMin { verdict = .moreThanNoise }
    // One short event can move the figure of a whole run against the trend of its seconds.
    if verdict == .moreThanNoise, before != after, (after > before) != NoiseTest.rises(from: left, to: right) {
      verdict = .withinNoise
    }
    counts = verdict == .moreThanNoise && isLarge && Self.factor(left.value(at: 0.5), right.value(at: 0.5)) > tolerance
    // A large change that the seconds do not explain comes from an event. One event proves nothing, but it is no noise.
    if isLarge, !counts { verdict = .tooShort }
  }

  /// Without a difference, each failure falls into a run with the chance of that run's share of all operations.
  private mutating func judgeErrors(_ left: OperationReport, _ right: OperationReport) {
    let failures = Double(left.errors + left.unsent + right.errors + right.unsent)
    let share = Double(right.due) / Double(left.due + right.due)
    let excess = abs(Double(right.errors + right.unsent) - failures * share) - 0.5
    if excess > Self.deviationMin * (failures * share * (1 - share)).squareRoot() {
      verdict = .moreThanNoise
      counts = isLarge
    } else if !isLarge {
      verdict = .withinNoise
    }
  }

  /// The larger by the smaller.
  private static func factor(_ left: Double, _ right: Double) -> Double {
    left == right ? 1 : max(left, right) / min(left, right)
  }
}
