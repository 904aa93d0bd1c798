internal import Dates

/// What a device's clock showed. Few devices name their time zone, so it is not converted.
struct DeviceTime {
  /// `2026-03-01`.
  let date: String
  /// `08:30:00`.
  let time: String?

  /// Reads DICOM's `YYYYMMDD[HHMM[SS…]]`. Nil for a day that does not exist.
  init?(_ text: String?) {
    let digits = (text ?? "").prefix { $0.isASCII && $0.isNumber }
    func number(_ start: Int, _ length: Int = 2) -> Int { Int(digits.dropFirst(start).prefix(length)) ?? 0 }
    guard digits.count >= 8, number(0, 4) > 0,
      let day = CalendarDay(checkingYear: number(0, 4), month: number(4), day: number(6))
    else { return nil }
    date = day.description
    let hasTime = digits.count >= 12 && number(8) < 24 && number(10) < 60 && number(12) <= 60
    time = hasTime ? [8, 10, 12].map { padded(number($0), 2) }.joined(separator: ":") : nil
  }
}
