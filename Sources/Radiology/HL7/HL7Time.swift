internal import Dates
internal import Glibc

/// A moment, to the millisecond.
public struct HL7Time: Sendable, Equatable {
  /// Since 1970.
  public let ms: Int

  public init(ms: Int) { self.ms = ms }

  public static var now: HL7Time {
    var time: timespec = timespec()
    clock_gettime(CLOCK_REALTIME, &time)
    return HL7Time(ms: time.tv_sec * 1_000 + time.tv_nsec / 1_000_000)
  }

  /// Reads `YYYY[MM[DD[HH[MM[SS[.S…]]]]]][±HHMM]`. Nil for another form, and for a day that does not exist.
  ///
  /// - Parameter zone: for a time without an offset.
  public init?(_ text: String, in zone: HL7Zone) {
    let local: Substring = text.prefix { $0 != "+" && $0 != "-" }
    let parts: [Substring] = local.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
    let digits: Substring = parts[0]
    guard parts.allSatisfy({ $0.utf8.allSatisfy { (0x30...0x39).contains($0) } }),
      parts.count == 1 ? [4, 6, 8, 10, 12, 14].contains(digits.count) : digits.count == 14,
      let seconds: Int = Self.seconds("\(digits)\("00000101000000".dropFirst(digits.count))"),
      let applied: HL7Zone = local.count == text.count ? zone : HL7Zone(offsetOf: text)
    else { return nil }
    let fraction: Int = parts.count == 2 ? Int("\(parts[1])000".prefix(3)) ?? 0 : 0
    ms = (seconds - applied.offset(atLocal: seconds)) * 1_000 + fraction
  }

  /// Reads 14 digits as UTC.
  private static func seconds(_ digits: String) -> Int? {
    func number(_ start: Int, _ length: Int = 2) -> Int { Int(digits.dropFirst(start).prefix(length)) ?? 0 }
    guard (1_800..<9_999).contains(number(0, 4)), number(8) < 24, number(10) < 60, number(12) < 60 else { return nil }
    let day = CalendarDay(checkingYear: number(0, 4), month: number(4), day: number(6))
    return day?.seconds(hour: number(8), minute: number(10), second: number(12))
  }

  /// `20260301083000+0000`.
  public var stamp: String { iso.filter(\.isNumber) + "+0000" }
  /// `20260301003000`, on the clocks of a zone.
  package func digits(in zone: HL7Zone) -> String { local(in: zone).iso.filter(\.isNumber) }
  /// `2026-03-01T08:30:00Z`.
  public var iso: String { CalendarTime(ms: ms).iso }
  /// `2026-03-01T08:30:00.250Z`.
  public var preciseISO: String { CalendarTime(ms: ms).preciseISO }

  /// `2026-03-01`, by the calendar of a zone.
  public func day(in zone: HL7Zone) -> String { local(in: zone).day.description }

  private func local(in zone: HL7Zone) -> CalendarTime { CalendarTime(ms: ms + zone.offset(at: ms / 1_000) * 1_000) }
}
