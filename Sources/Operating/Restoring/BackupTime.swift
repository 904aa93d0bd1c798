internal import Bytes
internal import Dates
internal import Glibc
internal import Items
internal import OS

/// A moment, as commands about backups read and show it.
package struct BackupTime: Comparable, Sendable, CustomStringConvertible {
  private static let units: [Character: Int] = ["s": 1, "m": 60, "h": 3_600, "d": 86_400]
  private static let dayMs = 86_400_000

  /// Since 1970.
  package let milliseconds: Int

  package init(milliseconds: Int) { self.milliseconds = milliseconds }

  package static var now: BackupTime { BackupTime(milliseconds: EpochTime.nowMs) }

  /// Reads `2026-03-01T14:30:05` with an optional fraction and `Z` or offset, seconds since 1970, or an age such as `5m`.
  package init?(_ text: String, now: BackupTime = .now) {
    if let unit: Int = text.last.flatMap({ Self.units[$0] }), let count: UInt32 = UInt32(text.dropLast()) {
      self.init(milliseconds: now.milliseconds - Int(count) * unit * 1_000)
    } else if let seconds: Double = Double(text) {
      self.init(seconds: seconds)
    } else {
      self.init(date: text)
    }
  }

  /// Why a person may have meant another moment by this text. Nil if it has only one meaning.
  ///
  /// - Parameter offsetSeconds: of this machine's zone at a moment.
  package static func ambiguity(of text: String, offsetSeconds: (BackupTime) -> Int = localOffset) -> String? {
    guard let utc = BackupTime(date: text), zoneStart(in: text) == text.endIndex else { return nil }
    // Near a change of the clocks, the offset depends on how the text is read.
    let offsets = [0, -dayMs, dayMs].map { offsetSeconds(BackupTime(milliseconds: utc.milliseconds + $0)) }
    guard let offset = offsets.first(where: { $0 != 0 }) else { return nil }
    let minutes = abs(offset) / 60
    let clock = [minutes / 60, minutes % 60].map { UInt64($0).digits(2, radix: 10) }.joined(separator: ":")
    return "'\(text)' names no zone, and this machine is not in UTC. Add Z for UTC, or an offset such as "
      + (offset < 0 ? "-" : "+") + clock
  }

  package static func localOffset(at time: BackupTime) -> Int {
    var seconds = time_t(time.milliseconds / 1_000)
    var parts = tm()
    localtime_r(&seconds, &parts)
    return parts.tm_gmtoff
  }

  private static func zoneStart(in date: String) -> String.Index {
    date.dropFirst(16).firstIndex { "Z+-".contains($0) } ?? date.endIndex
  }

  init?(seconds: Double?) {
    guard let seconds, (0...1e11).contains(seconds) else { return nil }
    milliseconds = Int((seconds * 1_000).rounded())
  }

  private init?(date text: String) {
    let zoneStart: String.Index = Self.zoneStart(in: text)
    let fields: [Substring] = text[..<zoneStart].split(omittingEmptySubsequences: false) { "-T :".contains($0) }
    let numbers = fields.prefix(5).compactMap { UInt16($0).map(Int.init) }
    guard numbers.count == 5, fields.count <= 6, let second: Double = fields.count == 6 ? Double(fields[5]) : 0,
      (0..<60).contains(second), let offset: Int = Self.offsetSeconds(text[zoneStart...]), numbers[3] < 24,
      numbers[4] < 60,
      let day = CalendarDay(checkingYear: numbers[0], month: numbers[1], day: numbers[2])
    else { return nil }
    self.init(seconds: Double(day.seconds(hour: numbers[3], minute: numbers[4]) - offset) + second)
  }

  private static func offsetSeconds(_ zone: Substring) -> Int? {
    if zone.isEmpty || zone == "Z" { return 0 }
    let digits: Substring = zone.dropFirst().filter { $0 != ":" }[...]
    guard zone.first != "Z", digits.count == 4, let clock: UInt16 = UInt16(digits), clock % 100 < 60 else { return nil }
    return (zone.first == "-" ? -1 : 1) * (Int(clock / 100) * 3_600 + Int(clock % 100) * 60)
  }

  /// In UTC, to the second.
  package var description: String { CalendarTime(ms: milliseconds).iso }

  /// With milliseconds, unless they are zero. A restore to this text gives the same moment.
  package var exact: String { CalendarTime(ms: milliseconds).exactISO }

  /// As the API takes it.
  var seconds: JSONValue { .decimal(Double(milliseconds) / 1_000) }

  package static func < (left: BackupTime, right: BackupTime) -> Bool { left.milliseconds < right.milliseconds }
}
