internal import Environment
internal import SampleData

/// A value that templates use by its name. A draw gives a whole number, and the form makes a text of it.
struct NamedValue: Equatable {
  enum Form: Equatable {
    case whole
    case amount(AmountRange)
    /// Escaped for JSON.
    case choice([[UInt8]])
    case letters
    case time(TimeShape)
    case pattern(Template)
  }

  var name: String
  var form: Form
  var numbers: WeightedRanges
  /// Draws of one family differ within an operation. It is the place of the family's first value, and nil if the numbers
  /// do not decide the texts.
  var family: Int?
}

/// Draws whole numbers from ranges.
struct WeightedRanges: Equatable {
  let ranges: [ClosedRange<Int>]
  let count: Int
  /// Running sums; empty if the numbers have no weights.
  private var bounds: [Double] = []
  private let ranks: ZipfianRanks?

  /// - Parameter weights: one for each range, or none.
  init(_ ranges: [ClosedRange<Int>], weights: [Double] = [], isZipfian: Bool = false) {
    self.ranges = ranges
    count = ranges.reduce(0) { $0 + $1.count }
    ranks = isZipfian ? ZipfianRanks(count: count, zeta: ZipfianRanks.estimatedZeta(count)) : nil
    for weight in weights { bounds.append((bounds.last ?? 0) + weight) }
  }

  /// Counts through all ranges, from 0.
  subscript(place: Int) -> Int {
    var rest = place
    for range in ranges {
      if rest < range.count { return range.lowerBound + rest }
      rest -= range.count
    }
    fatalError("A place lies beyond its ranges.")
  }

  func next(_ random: inout SeededRandom) -> Int {
    if let ranks { return self[ranks.next(&random)] }
    guard !bounds.isEmpty else { return self[random.number(in: 0...count - 1)] }
    return random.number(in: range(at: random.unit()))
  }

  /// - Parameter share: of all weights, from 0 to below 1.
  func range(at share: Double) -> ClosedRange<Int> {
    let point = share * (bounds.last ?? 0)
    return ranges[bounds.firstIndex { point < $0 } ?? 0]
  }
}

extension SeededRandom {
  mutating func number(in range: ClosedRange<Int>) -> Int {
    range.count == 1 ? range.lowerBound : range.lowerBound + Int(below(UInt64(range.count)))
  }
}
