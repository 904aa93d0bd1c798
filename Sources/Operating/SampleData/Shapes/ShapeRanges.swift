internal import Dates

/// A range of decimal numbers, kept as whole ones: 0.50 to 99.99 is 50 to 9999 with two decimals.
package struct AmountRange: Sendable, Equatable {
  package var scaled: ClosedRange<Int>
  package var decimals: Int

  static let decimalsMax = 6
  private static let wholeMax = 1_000_000_000_000

  /// `1..100`, `0.50..99.99`; as many decimals as the bound that has more. Nil for anything else.
  package init?(text: String) {
    guard let (low, high) = ShapeText.bounds(text) else { return nil }
    decimals = max(Self.decimals(of: low), Self.decimals(of: high))
    guard decimals <= Self.decimalsMax, let first = Self.scaled(low, decimals), let last = Self.scaled(high, decimals),
      first <= last
    else { return nil }
    scaled = first...last
  }

  private static func decimals(of text: Substring) -> Int {
    text.firstIndex(of: ".").map { text.distance(from: $0, to: text.endIndex) - 1 } ?? 0
  }

  private static func scaled(_ text: Substring, _ decimals: Int) -> Int? {
    let isNegative = text.first == "-"
    let parts = text.drop { $0 == "-" }.split(separator: ".", omittingEmptySubsequences: false)
    guard (1...2).contains(parts.count), let whole = Int(parts[0]), (0...wholeMax).contains(whole) else { return nil }
    let fraction = parts.count == 2 ? parts[1] : ""
    guard parts.count == 1 || !fraction.isEmpty, fraction.allSatisfy({ $0.isASCII && $0.isNumber }) else { return nil }
    var value = whole
    for place in 0..<decimals {
      let digit = fraction.dropFirst(place).first?.wholeNumberValue ?? 0
      value = value * 10 + digit
    }
    return isNegative ? -value : value
  }

  /// One of the numbers, as it is written.
  package func text(_ scaled: Int) -> String {
    guard decimals > 0 else { return "\(scaled)" }
    let digits = padded(Int(scaled.magnitude), decimals + 1)
    return (scaled < 0 ? "-" : "") + digits.dropLast(decimals) + "." + digits.suffix(decimals)
  }
}

/// A moment near the clock's time.
package struct TimeShape: Sendable, Equatable {
  enum Format: String, Sendable, CaseIterable {
    /// `2026-03-01T08:30:00Z`.
    case timestamp
    /// `2026-03-01`.
    case day
    /// Since 1970.
    case seconds, milliseconds
  }

  /// Seconds from now; those before it are negative.
  package var offsets: ClosedRange<Int>
  var format: Format

  private static let units: [(name: String, seconds: Int)] = [("s", 1), ("m", 60), ("h", 3_600), ("d", 86_400)]
  private static let offsetMax = 36_500 * 86_400

  /// `-30d..now`, `1h..2h`. Nil for anything else.
  static func offsets(text: String) -> ClosedRange<Int>? {
    guard let (low, high) = ShapeText.bounds(text), let first = offset(low), let last = offset(high), first <= last
    else { return nil }
    return first...last
  }

  private static func offset(_ text: Substring) -> Int? {
    if text == "now" { return 0 }
    guard let unit = units.first(where: { text.hasSuffix($0.name) }), let number = Int(text.dropLast()),
      number.magnitude <= UInt(offsetMax / unit.seconds)
    else { return nil }
    return number * unit.seconds
  }

  package func text(offset: Int, nowMs: UInt64) -> String {
    let seconds = max(0, Int(nowMs / 1_000) + offset)
    let time = CalendarTime(seconds: seconds)
    switch format {
    case .day: return time.day.description
    case .seconds: return "\(seconds)"
    case .milliseconds: return "\(seconds * 1_000 + Int(nowMs % 1_000))"
    case .timestamp: return time.iso
    }
  }
}

package enum ShapeText {
  /// `5..40`, or one value for both.
  static func bounds(_ text: String) -> (low: Substring, high: Substring)? {
    guard !text.isEmpty else { return nil }
    guard let dots = text.firstRange(of: "..") else { return (text[...], text[...]) }
    return (text[..<dots.lowerBound], text[dots.upperBound...])
  }

  /// `12`, `5..40`; nil for anything else, and outside of `allowed`.
  package static func range(_ text: String, within allowed: ClosedRange<Int>) -> ClosedRange<Int>? {
    guard let (low, high) = bounds(text), let first = Int(low), let last = Int(high), first <= last,
      allowed.contains(first), allowed.contains(last)
    else { return nil }
    return first...last
  }
}
