internal import DataAPI
package import Items

/// Times of requests, as the service reads and quotes them.
package enum RequestTime {
  private static let dayMs: Int64 = 24 * 60 * 60 * 1_000
  /// The calendar repeats after 400 years.
  private static let eraDays: Int64 = 146_097

  /// Seconds since 1970, rounded half up to a millisecond.
  package static func milliseconds(_ reader: inout JSONReader) throws(ItemError) -> Int64 {
    let rounded: Double = (try reader.readDouble() * 1_000 + 0.5).rounded(.down)
    return Int64(exactly: rounded) ?? (rounded < 0 ? .min : .max)
  }

  /// ISO 8601 in UTC, with milliseconds unless they are zero.
  package static func text(_ milliseconds: Int64) -> String {
    let eraMs: Int64 = eraDays * dayMs
    let (quotient, remainder): (Int64, Int64) = milliseconds.quotientAndRemainder(dividingBy: eraMs)
    let eras: Int64 = remainder < 0 ? quotient - 1 : quotient
    let label: String = Timestamps.label(UInt64(remainder < 0 ? remainder + eraMs : remainder))
    let year: Int64 = (Int64(label.prefix(4)) ?? 0) + 400 * eras
    let digits: String = String(year.magnitude)
    let padding: String = String(repeating: "0", count: max(0, 4 - digits.count))
    let rest: Substring = label.dropFirst(4).dropLast(label.hasSuffix(".000") ? 4 : 0)
    return "\(year < 0 ? "-" : year > 9_999 ? "+" : "")\(padding)\(digits)\(rest)Z"
  }

  package static func text(_ milliseconds: UInt64) -> String { text(Int64(clamping: milliseconds)) }
}
