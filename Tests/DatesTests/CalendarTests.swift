import Dates
import Environment
import Glibc
import Testing

@Suite struct CalendarTests {
  private func libc(_ format: String, _ seconds: Int) -> String {
    var (seconds, parts, text) = (seconds, tm(), [CChar](repeating: 0, count: 64))
    gmtime_r(&seconds, &parts)
    let count = strftime(&text, 64, format, &parts)
    return String(decoding: text[..<count].map(UInt8.init), as: UTF8.self)
  }

  @Test("Times of the years 1 to 9999 are written as the C library writes them") func texts() throws {
    var random = SeededRandom(seed: 1)
    for _ in 0..<10_000 {
      let seconds = Int.random(in: -62_135_596_800..<253_402_300_800, using: &random)
      let ms = Int.random(in: 0..<1_000, using: &random)
      let (time, fraction) = (CalendarTime(ms: seconds * 1_000 + ms), String(1_000 + ms).dropFirst())
      let plain = libc("%04Y-%m-%dT%T", seconds)
      try #require(time.iso == "\(plain)Z" && time.preciseISO == "\(plain).\(fraction)Z")
      try #require(time.day.description == plain.prefix(10))
      try #require(time.basicISO == Array(libc("%04Y%m%dT%H%M%SZ", seconds).utf8))
      try #require(time.httpDate == libc("%a, %d %b %Y %T GMT", seconds))
      let stamp = Timestamp(microseconds: Int64(seconds * 1_000_000 + ms * 1_000 + 7))
      try #require(stamp.description == "\(plain).\(fraction)007Z" && Timestamp(stamp.description) == stamp)
    }
  }

  @Test("A day exists if the C library leaves it as it is, and both count the same seconds") func days() throws {
    var random = SeededRandom(seed: 2)
    for year in [0, 1_900, 1_970, 2_000, 2_024] + (0..<100).map({ _ in Int.random(in: -999...9_999, using: &random) }) {
      for month in 0...13 {
        for day in 0...32 {
          var parts = tm()
          (parts.tm_year, parts.tm_mon, parts.tm_mday) = (Int32(year - 1_900), Int32(month - 1), Int32(day))
          (parts.tm_hour, parts.tm_min, parts.tm_sec) = (23, 58, 57)
          let seconds = timegm(&parts)
          let exists = Int(parts.tm_mon) == month - 1 && Int(parts.tm_mday) == day
          let found = CalendarDay(checkingYear: year, month: month, day: day)?.seconds(hour: 23, minute: 58, second: 57)
          try #require(found == (exists ? seconds : nil))
        }
      }
    }
  }

  @Test("Every count of milliseconds has a text") func extremes() {
    #expect(CalendarTime(ms: 0).exactISO == "1970-01-01T00:00:00Z")
    #expect(CalendarTime(ms: -1).exactISO == "1969-12-31T23:59:59.999Z")
    #expect(CalendarTime(ms: UInt64.max).exactISO == "292278994-08-17T07:12:55.807Z")
    #expect(CalendarTime(ms: Int.min).exactISO == "-292275055-05-16T16:47:04.192Z")
  }
}
