internal import Glibc

/// The offsets of a time zone from UTC, in seconds.
public struct HL7Zone: Sendable {
  public static let utc: HL7Zone = HL7Zone(offset: 0)

  private static let daySeconds: Int = 86_400
  /// The beginning of 2100.
  private static let lastSecond: Int = 4_102_444_800

  /// In the order of time.
  private var periods: [(start: Int, offset: Int)]

  private init(offset: Int) { periods = [(Int.min, offset)] }

  /// The fixed offset that a time stamp ends with.
  public init?(offsetOf stamp: String) {
    let suffix: Substring = stamp.drop { $0 != "+" && $0 != "-" }
    guard suffix.count == 5, let number: Int = Int(suffix), abs(number) <= 1_400, abs(number) % 100 < 60 else {
      return nil
    }
    self.init(offset: number / 100 * 3_600 + number % 100 * 60)
  }

  /// Copies a zone of the system, such as `Europe/Berlin`, for the years 1970 to 2099.
  ///
  /// The C library knows one zone at a time, named by the environment. So call this before other threads start.
  public init?(named name: String) {
    self = .utc
    if name == "UTC" { return }
    let folder: String = getenv("TZDIR").map { String(cString: $0) } ?? "/usr/share/zoneinfo"
    guard Self.isZoneFile("\(folder)/\(name)") else { return nil }
    let before: String? = getenv("TZ").map { String(cString: $0) }
    Self.select(":\(folder)/\(name)")
    defer { Self.select(before) }
    periods = [(Int.min, Self.selectedOffset(at: 0))]
    for day: Int in stride(from: 0, to: Self.lastSecond, by: Self.daySeconds) {
      let offset: Int = Self.selectedOffset(at: day)
      if offset == periods.last?.offset { continue }
      let quarters: StrideTo<Int> = stride(from: day - Self.daySeconds, to: day, by: 900)
      periods.append((quarters.first { Self.selectedOffset(at: $0) == offset } ?? day, offset))
    }
  }

  func offset(at second: Int) -> Int { periods.last { $0.start <= second }?.offset ?? 0 }

  /// A time that occurs twice, or not at all, has the offset from before the clocks were changed.
  func offset(atLocal second: Int) -> Int {
    let around: [Int] = [offset(at: second - Self.daySeconds), offset(at: second + Self.daySeconds)]
    return around.first { offset(at: second - $0) == $0 } ?? around[0]
  }

  private static func isZoneFile(_ path: String) -> Bool {
    guard let file: UnsafeMutablePointer<FILE> = fopen(path, "re") else { return false }
    defer { fclose(file) }
    return "TZif".utf8.allSatisfy { fgetc(file) == Int32($0) }
  }

  private static func select(_ zone: String?) {
    if let zone { setenv("TZ", zone, 1) } else { unsetenv("TZ") }
    tzset()
  }

  private static func selectedOffset(at second: Int) -> Int {
    var (time, parts): (time_t, tm) = (second, tm())
    localtime_r(&time, &parts)
    return parts.tm_gmtoff
  }
}
