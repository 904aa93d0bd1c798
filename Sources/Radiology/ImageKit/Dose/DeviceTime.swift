internal import Dates
package import TimeZones

/// What a device's clock showed. Few devices name their offset from UTC. The others are taken to show the site's time.
package struct DeviceTime: Sendable {
  private let day: CalendarDay
  private let secondOfDay: Int?
  private let offset: Int?

  /// `2026-03-01`.
  package var date: String { day.description }

  /// `08:30:00`.
  var time: String? {
    secondOfDay.map { [$0 / 3_600, $0 / 60 % 60, $0 % 60].map { padded($0, 2) }.joined(separator: ":") }
  }

  private init(day: CalendarDay, secondOfDay: Int?, offset: Int?) {
    self.day = day
    self.secondOfDay = secondOfDay
    self.offset = offset
  }

  /// Reads DICOM's `YYYYMMDD[HHMM[SS…]][±HHMM]`. Nil for a day that does not exist.
  ///
  /// - Parameter offset: the instance's, for a text without its own.
  init?(_ text: String?, offset: String?) {
    let digits = (text ?? "").prefix { $0.isASCII && $0.isNumber }
    func number(_ start: Int, _ length: Int = 2) -> Int { Int(digits.dropFirst(start).prefix(length)) ?? 0 }
    guard digits.count >= 8, number(0, 4) > 0,
      let day = CalendarDay(checkingYear: number(0, 4), month: number(4), day: number(6))
    else { return nil }
    let hasTime = digits.count >= 12 && number(8) < 24 && number(10) < 60 && number(12) <= 60
    self.init(
      day: day, secondOfDay: hasTime ? number(8) * 3_600 + number(10) * 60 + min(number(12), 59) : nil,
      offset: TimeZoneRules.offset((text ?? "").suffix(5)) ?? TimeZoneRules.offset((offset ?? "")[...]))
  }

  /// When the study of an instance or a series began.
  package init?(studyOf set: DICOMSet) {
    let text = [DICOMTag.studyDate, .studyTime].compactMap(set.label).joined()
    self.init(text, offset: set.label(.timezoneOffsetFromUTC))
  }

  /// On the site's clocks, if the device has told its time and its offset.
  package func converted(to zone: TimeZoneRules?) -> DeviceTime {
    guard let zone, let secondOfDay, let offset else { return self }
    let second = day.seconds(second: secondOfDay - offset)
    let local = second + zone.offset(at: second)
    let localDay = CalendarTime(seconds: local).day
    guard (1...9_999).contains(localDay.components.year) else { return self }
    return DeviceTime(day: localDay, secondOfDay: local - localDay.seconds(), offset: local - second)
  }
}
