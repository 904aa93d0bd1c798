internal import Dates

/// A rule for daylight saving time in the form of POSIX's `TZ`, such as `PST8PDT,M3.2.0,M11.1.0`.
struct YearlyChanges: Sendable {
  /// `M3.2.0/2`: in March, on the second Sunday, at 2:00. Week 5 is the last. No zone of tzdata needs another form.
  private struct Change {
    private let month: Int
    private let week: Int
    private let weekday: Int
    private let seconds: Int

    init?(_ text: Substring) {
      let parts = text.split(separator: "/")
      let numbers = parts.first?.dropFirst().split(separator: ".").compactMap { UInt8($0).map(Int.init) } ?? []
      guard text.first == "M", numbers.count == 3, let time = YearlyChanges.seconds(parts.count > 1 ? parts[1] : "2")
      else { return nil }
      month = numbers[0]
      week = numbers[1]
      weekday = numbers[2]
      seconds = time
    }

    /// What the clocks show just before it.
    func localSecond(in year: Int) -> Int {
      let first = CalendarDay(year: year, month: month, day: 1)
      // 1970 began on a Thursday.
      let wait = ((weekday - 4 - first.daysSinceEpoch) % 7 + 7) % 7
      let day = first + (wait + 7 * (week - 1))
      return (day.components.month == month ? day : day + -7).seconds(second: seconds)
    }
  }

  private let standard: Int
  private let daylight: Int
  private let start: Change
  private let end: Change

  init?(_ text: String) {
    let parts = text.split(separator: ",")
    guard parts.count == 3, let start = Change(parts[1]), let end = Change(parts[2]) else { return nil }
    // A name is made of letters, or stands in angle brackets. The offsets after the names count westward.
    let outsideBrackets = parts[0].split(separator: "<").compactMap { $0.split(separator: ">").dropFirst().first }
    let offsets = parts[0].first == "<" ? outsideBrackets : parts[0].split(whereSeparator: \.isLetter)
    guard let west = offsets.first.flatMap(Self.seconds) else { return nil }
    standard = -west
    daylight = -(offsets.dropFirst().first.flatMap(Self.seconds) ?? west - 3_600)
    self.start = start
    self.end = end
  }

  func offset(at second: Int) -> Int {
    let year = CalendarTime(seconds: second + standard).day.components.year
    let hasStarted = second >= start.localSecond(in: year) - standard
    let hasEnded = second >= end.localSecond(in: year) - daylight
    // South of the equator, the year begins in daylight saving time.
    let isNorthern = start.localSecond(in: year) < end.localSecond(in: year)
    return (hasStarted != hasEnded) == isNorthern ? daylight : standard
  }

  /// Reads `[-]h[:mm[:ss]]`.
  private static func seconds(_ text: Substring) -> Int? {
    let parts = text.split(separator: ":").map { Int16($0).map { abs(Int($0)) } }
    guard (1...3).contains(parts.count), !parts.contains(nil) else { return nil }
    let sum = zip(parts, [3_600, 60, 1]).reduce(0) { $0 + ($1.0 ?? 0) * $1.1 }
    return text.first == "-" ? -sum : sum
  }
}
