internal import Glibc
internal import Items

/// A moment, as commands about backups read and show it.
package struct BackupTime: Comparable, Sendable, CustomStringConvertible {
  private static let units: [Character: Int] = ["s": 1, "m": 60, "h": 3_600, "d": 86_400]

  /// Since 1970.
  package let milliseconds: Int

  package init(milliseconds: Int) { self.milliseconds = milliseconds }

  package static var now: BackupTime {
    var time: timespec = timespec()
    clock_gettime(CLOCK_REALTIME, &time)
    return BackupTime(milliseconds: time.tv_sec * 1_000 + time.tv_nsec / 1_000_000)
  }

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

  init?(seconds: Double?) {
    guard let seconds, (0...1e11).contains(seconds) else { return nil }
    milliseconds = Int((seconds * 1_000).rounded())
  }

  private init?(date text: String) {
    let zoneStart: String.Index = text.dropFirst(16).firstIndex { "Z+-".contains($0) } ?? text.endIndex
    let fields: [Substring] = text[..<zoneStart].split(omittingEmptySubsequences: false) { "-T :".contains($0) }
    let numbers: [Int32] = fields.prefix(5).compactMap { UInt16($0).map(Int32.init) }
    guard numbers.count == 5, fields.count <= 6, let second: Double = fields.count == 6 ? Double(fields[5]) : 0,
      (0..<60).contains(second), let offset: Int = Self.offsetSeconds(text[zoneStart...])
    else { return nil }
    var time: tm = tm()
    (time.tm_year, time.tm_mon, time.tm_mday) = (numbers[0] - 1_900, numbers[1] - 1, numbers[2])
    (time.tm_hour, time.tm_min) = (numbers[3], numbers[4])
    let seconds: Int = timegm(&time)
    // `timegm` turns 30 February into a day of March.
    guard [time.tm_year + 1_900, time.tm_mon + 1, time.tm_mday, time.tm_hour, time.tm_min] == numbers else {
      return nil
    }
    self.init(seconds: Double(seconds - offset) + second)
  }

  private static func offsetSeconds(_ zone: Substring) -> Int? {
    if zone.isEmpty || zone == "Z" { return 0 }
    let digits: Substring = zone.dropFirst().filter { $0 != ":" }[...]
    guard zone.first != "Z", digits.count == 4, let clock: UInt16 = UInt16(digits), clock % 100 < 60 else { return nil }
    return (zone.first == "-" ? -1 : 1) * (Int(clock / 100) * 3_600 + Int(clock % 100) * 60)
  }

  /// In UTC, to the second.
  package var description: String {
    var (seconds, time): (time_t, tm) = (milliseconds / 1_000, tm())
    gmtime_r(&seconds, &time)
    let two: [String] = [time.tm_mon + 1, time.tm_mday, time.tm_hour, time.tm_min, time.tm_sec].map {
      $0 < 10 ? "0\($0)" : "\($0)"
    }
    return "\(time.tm_year + 1_900)-\(two[0])-\(two[1])T\(two[2]):\(two[3]):\(two[4])Z"
  }

  /// With milliseconds, unless they are zero. A restore to this text gives the same moment.
  var exact: String {
    let fraction: Substring = String(1_000 + milliseconds % 1_000).dropFirst()
    return fraction == "000" ? description : "\(description.dropLast()).\(fraction)Z"
  }

  /// As the API takes it.
  var seconds: JSONValue { .decimal(Double(milliseconds) / 1_000) }

  package static func < (left: BackupTime, right: BackupTime) -> Bool { left.milliseconds < right.milliseconds }
}
