internal import Dates

/// Times in conditions: seconds since 1970, or the W3C's profile of ISO 8601.
enum PolicyTime {
  /// Since 1970. A time without a zone is in UTC.
  static func milliseconds(_ text: String) -> Int? {
    if text.count != 4, let seconds = Int(text) { return (0..<(1 << 40)).contains(seconds) ? seconds * 1_000 : nil }
    let parts: [Substring] = text.split(separator: "T", maxSplits: 1, omittingEmptySubsequences: false)
    guard let day = days(parts[0]) else { return nil }
    guard parts.count == 2 else { return day * 86_400_000 }
    let local: Substring = parts[1].prefix { !"Z+-".contains($0) }
    let zone: Substring = parts[1][local.endIndex...]
    guard let time = sinceMidnight(local),
      let offset = zone.isEmpty || zone == "Z" ? 0 : sinceMidnight(zone.dropFirst())
    else { return nil }
    return day * 86_400_000 + time + (zone.first == "-" ? offset : -offset)
  }

  private static func days(_ text: Substring) -> Int? {
    guard let date = fields(text, "-", missing: 1), date[0] >= 1_000 else { return nil }
    return CalendarDay(checkingYear: date[0], month: date[1], day: date[2])?.daysSinceEpoch
  }

  private static func sinceMidnight(_ text: Substring) -> Int? {
    let whole: Substring = text.prefix { $0 != "." }
    let digits: String = "\(text[whole.endIndex...].dropFirst())000"
    guard let time = fields(whole, ":", missing: 0), time[0] < 24, time[1] < 60, time[2] < 60,
      digits.allSatisfy(\.isNumber), let fraction = Int(digits.prefix(3))
    else { return nil }
    let minutes: Int = time[0] * 60 + time[1]
    return (minutes * 60 + time[2]) * 1_000 + fraction
  }

  /// Three numbers, of which the later ones may be left out.
  private static func fields(_ text: Substring, _ separator: Character, missing: Int) -> [Int]? {
    let parts: [Substring] = text.split(separator: separator, omittingEmptySubsequences: false)
    let numbers: [Int] = parts.compactMap { UInt16($0) }.map { Int($0) }
    guard numbers.count == parts.count, parts.count <= 3 else { return nil }
    return numbers + [Int](repeating: missing, count: 3 - parts.count)
  }
}
