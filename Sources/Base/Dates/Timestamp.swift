/// A time in UTC, microseconds since 1970.
package struct Timestamp: Hashable, Sendable, Comparable, CustomStringConvertible {
  package var microseconds: Int64

  package init(microseconds: Int64) { self.microseconds = microseconds }

  /// The API's form of times: seconds with or without decimals. Nil beyond the years 1 to 9999.
  package init?(seconds: Double) {
    guard seconds.isFinite, (-62_135_596_800..<253_402_300_800).contains(seconds) else { return nil }
    microseconds = Int64((seconds * 1_000_000).rounded())
  }

  /// ISO 8601: a date, or a date and a time with or without seconds, decimals and zone; UTC where no zone is given.
  /// Nothing else, above all none of the words that PostgreSQL would take (`now`, `infinity`).
  package init?(_ text: String) { self.init(utf8: Array(text.utf8)) }

  package init?(utf8 text: [UInt8]) {
    var scan = DigitScan(text)
    guard let day = scan.day() else { return nil }
    var time: Int64 = 0
    if !scan.isAtEnd {
      guard scan.take("T") || scan.take("t") || scan.take(" "), let parsed = scan.time(), scan.isAtEnd else {
        return nil
      }
      time = parsed
    }
    microseconds = Int64(day) * 86_400_000_000 + time
  }

  package static func < (left: Timestamp, right: Timestamp) -> Bool { left.microseconds < right.microseconds }

  /// The day of it, as `YYYY-MM-DD`.
  package var day: String { String(description.prefix { $0 != "T" }) }

  package var description: String { String(decoding: utf8, as: UTF8.self) }

  /// `YYYY-MM-DDThh:mm:ss.ffffffZ`.
  package var utf8: [UInt8] {
    let (seconds, fraction) = Int(microseconds).dividedDown(by: 1_000_000)
    var text = CalendarTime(seconds: seconds).utf8(fraction: fraction, digits: 6)
    text.append(UInt8(ascii: "Z"))
    return text
  }
}

/// Reads fields of digits off a text.
private struct DigitScan {
  private let bytes: [UInt8]
  private var position = 0

  init(_ text: [UInt8]) { bytes = text }

  var isAtEnd: Bool { position == bytes.count }

  mutating func take(_ character: Unicode.Scalar) -> Bool {
    guard position < bytes.count, bytes[position] == UInt8(ascii: character) else { return false }
    position += 1
    return true
  }

  mutating func number(_ width: Int, _ range: ClosedRange<Int>) -> Int? {
    guard position + width <= bytes.count else { return nil }
    var value = 0
    for byte in bytes[position..<position + width] {
      guard (0x30...0x39).contains(byte) else { return nil }
      value = value * 10 + Int(byte) - 0x30
    }
    guard range.contains(value) else { return nil }
    position += width
    return value
  }

  mutating func day() -> Int? {
    guard let year = number(4, 1...9999), take("-"), let month = number(2, 1...12), take("-"),
      let day = number(2, 1...31)
    else { return nil }
    return CalendarDay(checkingYear: year, month: month, day: day)?.daysSinceEpoch
  }

  /// Microseconds, the zone's offset taken off.
  mutating func time() -> Int64? {
    guard let hour = number(2, 0...23), take(":"), let minute = number(2, 0...59) else { return nil }
    var result = Int64(hour * 3600 + minute * 60) * 1_000_000
    if take(":") {
      guard let second = number(2, 0...59), let fraction = fraction() else { return nil }
      result += Int64(second) * 1_000_000 + fraction
    }
    guard let offset = zone() else { return nil }
    return result - Int64(offset) * 1_000_000
  }

  /// Microseconds; digits beyond them are dropped.
  private mutating func fraction() -> Int64? {
    guard take(".") || take(",") else { return 0 }
    var value: Int64 = 0
    var unit: Int64 = 100_000
    let start = position
    while position < bytes.count, (0x30...0x39).contains(bytes[position]) {
      value += Int64(bytes[position] - 0x30) * unit
      unit /= 10
      position += 1
    }
    return position > start ? value : nil
  }

  /// Seconds east of UTC.
  private mutating func zone() -> Int? {
    if isAtEnd || take("Z") || take("z") { return 0 }
    let sign = take("+") ? 1 : take("-") ? -1 : 0
    guard sign != 0, let hours = number(2, 0...18) else { return nil }
    if isAtEnd { return sign * hours * 3600 }
    _ = take(":")
    return number(2, 0...59).map { sign * (hours * 3600 + $0 * 60) }
  }
}
