internal import FHIRModel
internal import TimeZones

/// Speeds up `date=geA&date=ltB`, whose halves each match much.
///
/// A match starts between A and B, or shortly before, unless its dates reach over a long time. Such a resource has a
/// mark: a row with an empty key.
enum DateBracket {
  private static let shortMicroseconds: Int64 = 2 * 86_400_000_000

  static func needsMark(_ dates: [SearchValue]) -> Bool {
    let ends = dates.flatMap { [$0.key, $0.high ?? []] }
    let times = ends.compactMap(SearchValue.microseconds)
    return times.count < ends.count || (times.max() ?? 0) - (times.min() ?? 0) > shortMicroseconds
  }

  /// They follow from the query's own criteria, so they need no test.
  static func criteria(for query: SearchQuery.Parameters, of type: IndexedType, in zone: TimeZoneRules)
    -> [SearchCriterion]
  {
    type.parameters.filter { $0.definition.kind == .date }.compactMap { parameter in
      let bounds = query.filter { $0.name == parameter.code }.compactMap {
        try? RangeComparison(date: .init($0.value), in: zone)
      }
      guard let start = bounds.compactMap(\.lowerBound).compactMap(SearchValue.microseconds).max(),
        let end = bounds.compactMap(\.upperBound).first
      else { return nil }
      let near = parameter.slot.keys(from: SearchValue.key(microseconds: start - shortMicroseconds), before: end)
      let rows = [near, parameter.slot.key(is: [])].map { RowCondition(sql: $0) }
      return SearchCriterion(
        access: .bracket, source: SearchCriterion.rows(rows, in: parameter.slot).source, test: "TRUE")
    }
  }
}
