internal import Histogram

/// A distribution of times in nanoseconds, to three significant digits from a microsecond to an hour.
package struct Times: Sendable {
  /// Microseconds and their count, in turn.
  package typealias Counts = [Int]

  /// Longer times are counted as that long.
  private static let nanosecondsMax: UInt64 = 3_600 * 1_000_000_000

  private var histogram = Histogram<UInt32>(
    lowestDiscernibleValue: 1_000, highestTrackableValue: Times.nanosecondsMax,
    numberOfSignificantValueDigits: .three)

  package init() {}

  package var count: Int { Int(histogram.totalCount) }

  package mutating func record(_ nanoseconds: UInt64) {
    histogram.record(min(nanoseconds, Self.nanosecondsMax))
  }

  package mutating func add(_ other: Times) {
    if other.count > 0 { histogram.add(other.histogram) }
  }

  package mutating func add(_ counts: Counts) {
    for place in stride(from: 1, to: counts.count, by: 2) {
      let microseconds = min(UInt64(counts[place - 1]), Self.nanosecondsMax / 1_000)
      // A damaged report must not overflow a counter.
      let count = min(counts[place], Int(UInt32.max) - self.count)
      if count > 0 { histogram.record(microseconds * 1_000, count: UInt32(count)) }
    }
  }

  /// - Parameter isCoarse: rounds the times to two or three digits, which makes far fewer of them.
  package func counts(isCoarse: Bool = false) -> Counts {
    guard count > 0 else { return [] }
    var counts: Counts = []
    for step in histogram.recordedValues() {
      var microseconds = Int(min(step.value, histogram.maxRecorded) / 1_000)
      var unit = 1
      while isCoarse, microseconds / unit >= 300 { unit *= 10 }
      microseconds = (microseconds + unit / 2) / unit * unit
      if counts.dropLast().last == microseconds {
        counts[counts.count - 1] += Int(step.count)
      } else {
        counts += [microseconds, Int(step.count)]
      }
    }
    return counts
  }

  package mutating func reset() {
    if count > 0 { histogram.reset() }
  }

  /// - Parameter quantile: of 1.
  package func milliseconds(at quantile: Double) -> Double {
    guard count > 0 else { return 0 }
    // The upper end of a bucket may lie beyond what was recorded.
    return Double(min(histogram.valueAtPercentile(quantile * 100), histogram.maxRecorded)) / 1e6
  }

  package var summary: LatencySummary {
    guard count > 0 else { return LatencySummary() }
    return LatencySummary(
      count: count, meanMs: histogram.mean / 1e6, p50Ms: milliseconds(at: 0.5), p90Ms: milliseconds(at: 0.9),
      p95Ms: milliseconds(at: 0.95), p99Ms: milliseconds(at: 0.99), p999Ms: milliseconds(at: 0.999),
      maxMs: Double(histogram.maxRecorded) / 1e6, percentiles: curve)
  }

  /// Finer towards the end, where the story is; no finer than what was recorded can tell.
  private var curve: [Percentile] {
    var points = [Percentile(quantile: 0, valueMs: Double(histogram.minNonZero) / 1e6)]
    var tail = 1.0
    while true {
      for step in 0..<Self.stepsBetweenHalves {
        let quantile = 1 - tail * (1 - Double(step) / Double(2 * Self.stepsBetweenHalves))
        if quantile > 0 { points.append(Percentile(quantile: quantile, valueMs: milliseconds(at: quantile))) }
      }
      tail /= 2
      if tail * Double(count) < 1 { break }
    }
    points.append(Percentile(quantile: 1, valueMs: Double(histogram.maxRecorded) / 1e6))
    return points
  }

  private static let stepsBetweenHalves = 5
}
