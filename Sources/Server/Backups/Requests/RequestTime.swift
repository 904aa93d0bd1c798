internal import Dates
package import Items

/// Times of requests, as the service reads and quotes them.
package enum RequestTime {
  /// Seconds since 1970, rounded half up to a millisecond.
  package static func milliseconds(_ reader: inout JSONReader) throws(ItemError) -> Int64 {
    let rounded: Double = (try reader.readDouble() * 1_000 + 0.5).rounded(.down)
    return Int64(exactly: rounded) ?? (rounded < 0 ? .min : .max)
  }

  /// ISO 8601 in UTC, with milliseconds unless they are zero.
  package static func text(_ milliseconds: Int64) -> String {
    let time = CalendarTime(ms: Int(milliseconds))
    return (time.day.components.year > 9_999 ? "+" : "") + time.exactISO
  }

  package static func text(_ milliseconds: UInt64) -> String { text(Int64(clamping: milliseconds)) }
}
