/// A day of the Gregorian calendar, UTC.
public struct CalendarDay: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// Days since 1970-01-01.
  public var daysSinceEpoch: Int

  public init(daysSinceEpoch: Int) { self.daysSinceEpoch = daysSinceEpoch }

  /// A day beyond the end of its month reaches into the next month.
  public init(year: Int, month: Int, day: Int) {
    // Counts years from March, so that the leap day is a year's last (Hinnant, "chrono-compatible date algorithms").
    let shifted = month <= 2 ? year - 1 : year
    let (era, yearOfEra) = shifted.dividedDown(by: 400)
    let dayOfYear = (153 * (month + (month > 2 ? -3 : 9)) + 2) / 5 + day - 1
    daysSinceEpoch = era * 146_097 + yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear - 719_468
  }

  /// Nil for a day that does not exist.
  public init?(checkingYear year: Int, month: Int, day: Int) {
    self.init(year: year, month: month, day: day)
    guard components == (year, month, day) else { return nil }
  }

  /// The day that holds a wall time of milliseconds since 1970.
  public init(wallTimeMs: UInt64) { daysSinceEpoch = Int(wallTimeMs / 86_400_000) }

  /// Reads `2026-03-01`; nil for anything else, and for a day that does not exist.
  public init?(text: String) {
    let parts = text.split(separator: "-", omittingEmptySubsequences: false).map { Int($0) }
    guard text.utf8.count == 10, parts.count == 3, let year = parts[0], let month = parts[1], let day = parts[2] else {
      return nil
    }
    self.init(checkingYear: year, month: month, day: day)
  }

  public var components: (year: Int, month: Int, day: Int) {
    let (era, dayOfEra) = (daysSinceEpoch + 719_468).dividedDown(by: 146_097)
    let yearOfEra = (dayOfEra - dayOfEra / 1_460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
    let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
    let monthFromMarch = (5 * dayOfYear + 2) / 153
    let month = monthFromMarch + (monthFromMarch < 10 ? 3 : -9)
    return (
      yearOfEra + era * 400 + (month <= 2 ? 1 : 0), month, dayOfYear - (153 * monthFromMarch + 2) / 5 + 1
    )
  }

  public static func + (day: CalendarDay, days: Int) -> CalendarDay {
    CalendarDay(daysSinceEpoch: day.daysSinceEpoch + days)
  }

  public static func < (left: CalendarDay, right: CalendarDay) -> Bool { left.daysSinceEpoch < right.daysSinceEpoch }

  /// `2026-03-01`.
  public var description: String {
    let (year, month, day) = components
    return "\(padded(year, 4))-\(padded(month, 2))-\(padded(day, 2))"
  }

  /// `2026-03-01T08:30:00Z`; minutes beyond the day's 1,440 (or below zero) reach into its neighbours.
  public func time(minutes: Int) -> String { CalendarTime(seconds: seconds(minute: minutes)).iso }

  /// Seconds since 1970 at that time of this day.
  public func seconds(hour: Int = 0, minute: Int = 0, second: Int = 0) -> Int {
    daysSinceEpoch * 86_400 + hour * 3_600 + minute * 60 + second
  }
}

/// A number with leading zeros.
package func padded(_ number: Int, _ digits: Int) -> String {
  let text = String(number)
  return String(repeating: "0", count: max(0, digits - text.count)) + text
}
