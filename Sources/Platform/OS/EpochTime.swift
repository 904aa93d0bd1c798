internal import Dates
internal import Glibc

/// Wall-clock time in milliseconds since 1970.
package enum EpochTime {
  package static var nowMs: Int {
    var time: timespec = timespec()
    clock_gettime(CLOCK_REALTIME, &time)
    return time.tv_sec * 1_000 + time.tv_nsec / 1_000_000
  }

  /// `YYYY-MM-DDThh:mm:ss.fffZ`.
  package static func text(ms: Int) -> String { CalendarTime(ms: ms).preciseISO }

  /// Nil beyond the years 1 to 9999.
  package static func ms(seconds: Double) -> Int? { Timestamp(seconds: seconds).map { Int($0.microseconds / 1_000) } }
}
