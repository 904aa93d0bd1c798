/// Chooses a few things that stand for many: the calls of a family, the rows of a page, the parts of a batch.
enum Representatives {
  /// Things that are never told apart.
  struct Stratum<Value> {
    var count: Int
    /// Of each figure that must be kept.
    var sums: [Double]
    var candidates: [(value: Value, figures: [Double])]
  }

  /// Halves the strata until each share has a candidate near its means.
  ///
  /// - Parameters:
  ///   - strata: in ascending order.
  ///   - totals: of all that is compared. A share that is a small part of it may be less exact.
  static func choose<Value>(_ strata: [Stratum<Value>], totals: [Double]) -> [(value: Value, strata: Range<Int>)] {
    // What earlier shares have missed, so that later ones can make up for it.
    var debts = totals.map { _ in 0.0 }
    func choose(_ range: Range<Int>) -> [(value: Value, strata: Range<Int>)] {
      let share = Array(strata[range])
      let count = Double(share.sum(\.count))
      let sums = totals.indices.map { figure in share.sum { $0.sums[figure] } }
      func errors(_ figures: [Double], owing: Bool) -> [Double] {
        totals.indices.map {
          abs(figures[$0] * count - sums[$0] - (owing ? debts[$0] : 0)) / max(sums[$0], totals[$0] / 5, 1)
        }
      }
      let fitting = share.flatMap(\.candidates).filter {
        range.count == 1 || errors($0.figures, owing: false).allSatisfy { $0 <= RecordingLimits.tolerance }
      }
      let rated = fitting.map { ($0, errors($0.figures, owing: true).sum { $0 * $0 }) }
      guard let best = rated.min(by: { $0.1 < $1.1 })?.0 else {
        let middle = range.lowerBound + cut(share)
        return choose(middle..<range.upperBound) + choose(range.lowerBound..<middle)
      }
      for figure in totals.indices { debts[figure] += sums[figure] - best.figures[figure] * count }
      return [(best.value, range)]
    }
    return strata.isEmpty ? [] : choose(strata.indices)
  }

  /// Where the first figure passes its mean, or else the middle.
  private static func cut<Value>(_ strata: [Stratum<Value>]) -> Int {
    let mean = strata.sum { $0.sums[0] } / Double(strata.sum(\.count))
    return strata.dropFirst().firstIndex { $0.sums[0] / Double($0.count) > mean } ?? strata.count / 2
  }

  /// A few of the values, with counts that keep the total size.
  static func of<Value>(_ values: [Value], size: (Value) -> Int) -> [(value: Value, count: Int)] {
    let strata = values.map { (value: $0, figures: [Double(size($0))]) }.sorted { $0.figures[0] < $1.figures[0] }
      .map { Stratum(count: 1, sums: $0.figures, candidates: [$0]) }
    return choose(strata, totals: [strata.sum { $0.sums[0] }]).map { ($0.value, $0.strata.count) }
  }
}
