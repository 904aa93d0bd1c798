/// A moment in UTC as a day and a time of day, and the ways to write it. It covers every 64-bit count of milliseconds.
package struct CalendarTime {
  package static let monthNames = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
  /// 1970 began on a Thursday.
  private static let dayNames = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"]

  package let day: CalendarDay
  private let secondOfDay: Int
  private var millisecond = 0

  /// Since 1970.
  package init(seconds: Int) {
    let (days, rest) = seconds.dividedDown(by: 86_400)
    (day, secondOfDay) = (CalendarDay(daysSinceEpoch: days), rest)
  }

  /// Since 1970.
  package init(ms: Int) {
    let (seconds, rest) = ms.dividedDown(by: 1_000)
    self.init(seconds: seconds)
    millisecond = rest
  }

  package init(ms: UInt64) { self.init(ms: Int(clamping: ms)) }

  /// `2026-03-01T08:30:00Z`.
  package var iso: String { String(decoding: utf8(), as: UTF8.self) + "Z" }

  /// `2026-03-01T08:30:00.250Z`.
  package var preciseISO: String { label + "Z" }

  /// With milliseconds, unless they are zero.
  package var exactISO: String { millisecond == 0 ? iso : preciseISO }

  /// `2026-03-01T08:30:00.250`, as in the labels of streams.
  package var label: String { String(decoding: utf8(fraction: millisecond, digits: 3), as: UTF8.self) }

  /// `20260301T083000Z`, as in signatures.
  package var basicISO: [UInt8] {
    var text = utf8()
    text.removeAll { $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: ":") }
    text.append(UInt8(ascii: "Z"))
    return text
  }

  /// `Sun, 01 Mar 2026 08:30:00 GMT` (RFC 9110, section 5.6.7).
  package var httpDate: String {
    let (date, weekday) = (day.components, Self.dayNames[day.daysSinceEpoch.dividedDown(by: 7).remainder])
    let clock = iso.dropLast().suffix(8)
    return "\(weekday), \(padded(date.day, 2)) \(Self.monthNames[date.month - 1]) \(date.year) \(clock) GMT"
  }

  /// ISO 8601 without a zone, and with `digits` decimals.
  func utf8(fraction: Int = 0, digits: Int = 0) -> [UInt8] {
    let date = day.components
    var text: [UInt8] = []
    text.reserveCapacity(28)
    text.append(date.year < 0 ? "-" : nil, abs(date.year), digits: 4)
    text.append("-", date.month)
    text.append("-", date.day)
    text.append("T", secondOfDay / 3_600)
    text.append(":", secondOfDay / 60 % 60)
    text.append(":", secondOfDay % 60)
    if digits > 0 { text.append(".", fraction, digits: digits) }
    return text
  }
}

extension [UInt8] {
  /// Appends the mark, and then the number with at least so many digits.
  fileprivate mutating func append(_ mark: Unicode.Scalar?, _ number: Int, digits: Int = 2) {
    if let mark { append(UInt8(ascii: mark)) }
    if digits > 1 || number > 9 { append(nil, number / 10, digits: digits - 1) }
    append(UInt8(ascii: "0") + UInt8(number % 10))
  }
}

extension Int {
  /// The remainder is never negative.
  func dividedDown(by divisor: Int) -> (quotient: Int, remainder: Int) {
    let (quotient, remainder) = quotientAndRemainder(dividingBy: divisor)
    return remainder < 0 ? (quotient - 1, remainder + divisor) : (quotient, remainder)
  }
}
