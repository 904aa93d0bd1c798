internal import Dates

/// A date or a time of any precision, from `2026` to `2026-03-01T08:30:00.250+01:00`.
package struct FHIRTime: Sendable {
  private static let second: Int64 = 1_000_000

  /// All that the text covers, since 1970. A text without a zone is in UTC.
  package private(set) var microseconds: Range<Int64>
  package private(set) var hasTime = false
  package private(set) var hasSeconds = false
  package private(set) var hasZone = false
  /// East of UTC.
  package private(set) var offsetMinutes = 0

  package init?(_ utf8: [UInt8]) {
    var rest = utf8[...]
    guard let (first, end) = Self.days(&rest) else { return nil }
    microseconds = Int64(first.seconds()) * Self.second..<Int64(end.seconds()) * Self.second
    if rest.isEmpty { return }
    guard end == first + 1, rest.skip("T"), let (time, length) = Self.timeOfDay(&rest) else { return nil }
    (hasTime, hasSeconds, hasZone) = (true, length <= Self.second, !rest.isEmpty)
    guard let minutes = Self.zoneMinutes(&rest), rest.isEmpty else { return nil }
    let start = microseconds.lowerBound + time - Int64(minutes) * 60 * Self.second
    microseconds = start..<start + length
    offsetMinutes = minutes
  }

  static func isTimeOfDay(_ utf8: [UInt8]) -> Bool {
    var rest = utf8[...]
    guard let time = timeOfDay(&rest) else { return false }
    return time.length <= second && rest.isEmpty
  }

  /// Whether it is certainly earlier. Beside a time with a zone, a date may be of any zone.
  func isBefore(_ other: Self) -> Bool {
    microseconds.upperBound + (hasZone == other.hasZone ? 0 : 14 * 3_600 * Self.second) <= other.microseconds.lowerBound
  }

  private static func days(_ rest: inout ArraySlice<UInt8>) -> (first: CalendarDay, end: CalendarDay)? {
    guard let year = rest.takeNumber(digits: 4, in: 1...9_999) else { return nil }
    func start(after months: Int) -> CalendarDay {
      CalendarDay(year: year + months / 12, month: months % 12 + 1, day: 1)
    }
    guard rest.skip("-") else { return (start(after: 0), start(after: 12)) }
    guard let month = rest.takeNumber(in: 1...12) else { return nil }
    guard rest.skip("-") else { return (start(after: month - 1), start(after: month)) }
    guard let day = rest.takeNumber(in: 1...31) else { return nil }
    return CalendarDay(checkingYear: year, month: month, day: day).map { ($0, $0 + 1) }
  }

  private static func timeOfDay(_ rest: inout ArraySlice<UInt8>) -> (start: Int64, length: Int64)? {
    guard let minutes = clockMinutes(&rest) else { return nil }
    guard rest.skip(":") else { return (Int64(minutes) * 60 * second, 60 * second) }
    guard let seconds = rest.takeNumber(in: 0...60) else { return nil }
    var (start, length) = (Int64(minutes * 60 + seconds) * second, second)
    guard rest.skip(".") else { return (start, length) }
    for digit in rest.take(while: \.isDigit).prefix(6) {
      length /= 10
      start += Int64(digit - 0x30) * length
    }
    return length < second ? (start, length) : nil
  }

  private static func zoneMinutes(_ rest: inout ArraySlice<UInt8>) -> Int? {
    if rest.isEmpty || rest.skip("Z") { return 0 }
    let isWest = rest.skip("-")
    guard isWest || rest.skip("+"), let minutes = clockMinutes(&rest), minutes <= 14 * 60 else { return nil }
    return isWest ? -minutes : minutes
  }

  private static func clockMinutes(_ rest: inout ArraySlice<UInt8>) -> Int? {
    guard let hour = rest.takeNumber(in: 0...23), rest.skip(":") else { return nil }
    return rest.takeNumber(in: 0...59).map { hour * 60 + $0 }
  }
}
