internal import Dates
internal import Environment

/// The `Date` header (RFC 9110, section 5.6.7), formatted once a second.
struct HTTPDate {
  private var second: UInt64 = .max
  private var text: [UInt8] = []

  /// For example `Sun, 06 Nov 1994 08:49:37 GMT`, 29 bytes.
  mutating func bytes(at wallTimeMs: WallTimeMs) -> [UInt8] {
    let now = wallTimeMs / 1_000
    if now != second {
      second = now
      text = Array(CalendarTime(ms: wallTimeMs).httpDate.utf8)
    }
    return text
  }
}
