internal import FHIRModel
internal import TimeZones

/// The start or the end of a date in a query.
///
/// | the query has | a stored date | a time with an offset | a time in UTC |
/// | --- | --- | --- | --- |
/// | a date | as written | on its written day (R4, 3.1.1.4.7) | on the site's day |
/// | a time | is the site's day | the same instant | the same instant |
struct DateBound {
  private static let second: Int64 = 1_000_000
  private static let offsetMicrosecondsMax = 14 * 3_600 * second

  /// In microseconds since 1970.
  let instant: Int64
  /// What the site's clocks show at that instant.
  private let local: Int64
  private let isDate: Bool

  /// No row is compared with a time outside these, so they bound the part of the index that is read.
  var earliest: Int64 { min(instant, local - slack) }
  var latest: Int64 { max(instant, local + slack) }

  private var slack: Int64 { isDate ? Self.offsetMicrosecondsMax : 0 }

  /// - Parameter margin: widens it on both sides.
  static func both(of time: FHIRTime, in zone: TimeZoneRules, margin: Int64 = 0) -> (start: Self, end: Self) {
    func bound(_ written: Int64) -> Self {
      // A change of the clocks makes a day longer, but not a minute.
      let at = Int((time.hasTime ? time.microseconds.lowerBound : written) / second)
      let offset = Int64(time.hasZone ? zone.offset(at: at) : zone.offset(atLocal: at)) * second
      let instant = time.hasZone ? written : written - offset
      return Self(instant: instant, local: instant + offset, isDate: !time.hasTime)
    }
    return (bound(time.microseconds.lowerBound - margin), bound(time.microseconds.upperBound + margin))
  }

  /// Compares one end of the row `v` with it. Keys are made as in ``SearchValue/key(microseconds:)``.
  func test(_ column: RangeColumn, _ comparison: SQL) -> SQL {
    let code = StoredMoment.code(of: column)
    let utcCode: SQL = "\(constant: StoredMoment.utcCode)"
    let dateCode: SQL = "\(constant: StoredMoment.dateCode)"
    let time: SQL =
      isDate
      ? "CASE \(code) WHEN \(utcCode) THEN \(Int(instant)) ELSE \(Int(local)) - (\(code) - \(dateCode)) * 60000000 END"
      : "CASE \(code) WHEN \(dateCode) THEN \(Int(local)) ELSE \(Int(instant)) END"
    return "substr(\(column.name), 3) \(comparison) int8send((\(time)) # (1::bigint << 63))"
  }
}
