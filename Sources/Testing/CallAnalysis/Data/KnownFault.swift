/// A fault that the drill caused. It tells the detectors what no answer shows.
package struct KnownFault: Sendable {
  /// From the beginning of its step to the end of its repair.
  var span: ClosedRange<Double>
  /// When it was surely in force.
  var sureSpan: ClosedRange<Double>?
  /// The `error` of its rule.
  var error: String?
  /// Groups of regions between which nothing passed.
  var cutRegions: [Set<String>]

  package init(
    span: ClosedRange<Double>, sureSpan: ClosedRange<Double>? = nil, error: String? = nil,
    cutRegions: [Set<String>] = []
  ) {
    (self.span, self.sureSpan, self.error, self.cutRegions) = (span, sureSpan, error, cutRegions)
  }

  func shifted(by seconds: Double) -> KnownFault {
    func shift(_ span: ClosedRange<Double>) -> ClosedRange<Double> {
      span.lowerBound + seconds...span.upperBound + seconds
    }
    return KnownFault(span: shift(span), sureSpan: sureSpan.map(shift), error: error, cutRegions: cutRegions)
  }

  func overlaps(_ call: RecordedCall) -> Bool {
    span.lowerBound <= call.toSeconds && call.fromSeconds <= span.upperBound
  }

  /// Whether neither write can have seen the other.
  func separates(_ one: ItemEvent, _ other: ItemEvent) -> Bool {
    guard let sureSpan, [one.from, one.to, other.from, other.to].allSatisfy(sureSpan.contains) else { return false }
    return Set([one, other].compactMap { event in cutRegions.firstIndex { $0.contains(event.table.region) } }).count
      == 2
  }
}
