internal import Dates

extension SigningTime {
  /// `20150830T123600Z`; nil for anything else.
  package init?(basic text: String) {
    guard text.utf8.count == 16 else { return nil }
    var digits: Int = 0
    for (place, byte) in text.utf8.enumerated() {
      switch (place, byte) {
      case (8, UInt8(ascii: "T")), (15, UInt8(ascii: "Z")): continue
      case (0..<8, 48...57), (9..<15, 48...57): digits = digits * 10 + Int(byte - 48)
      default: return nil
      }
    }
    let (date, time): (Int, Int) = (digits / 1_000_000, digits % 1_000_000)
    self.init(date / 10_000, date / 100 % 100, date % 100, time / 10_000, time / 100 % 100, time % 100)
  }

  /// `2015-08-30T12:36:00Z`, perhaps with a fraction; nil for anything else.
  package init?(iso8601 text: String) {
    let parts = text.split { "-T:.Z".contains($0) }.map { Int($0) }
    guard text.hasSuffix("Z"), parts.count >= 6, let year = parts[0], let month = parts[1], let day = parts[2],
      let hour = parts[3], let minute = parts[4], let second = parts[5]
    else { return nil }
    self.init(year, month, day, hour, minute, second)
  }

  init?(_ year: Int, _ month: Int, _ day: Int, _ hour: Int, _ minute: Int, _ second: Int) {
    guard (1970...9999).contains(year), (1...12).contains(month), (1...31).contains(day), (0..<24).contains(hour),
      (0..<60).contains(minute),
      (0...60).contains(second)
    else { return nil }
    let seconds = CalendarDay(year: year, month: month, day: day).seconds(hour: hour, minute: minute, second: second)
    self.init(secondsSince1970: min(seconds, Self.secondsMax))
  }
}
