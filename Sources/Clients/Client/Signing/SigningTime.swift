internal import Dates
internal import Glibc

/// A second in UTC as signatures write it: `20150830T123600Z`. Good for the years 1970 to 9999.
public struct SigningTime: Hashable, Sendable, CustomStringConvertible {
  public var secondsSince1970: Int

  public init(secondsSince1970: Int) {
    guard (0...Self.secondsMax).contains(secondsSince1970) else {
      fatalError("A time of signing lies in the years 1970 to 9999.")
    }
    self.secondsSince1970 = secondsSince1970
  }

  static let secondsMax = 253_402_300_799

  public static var now: SigningTime { SigningTime(secondsSince1970: time(nil)) }

  public var description: String { String(decoding: bytes, as: UTF8.self) }

  /// Sixteen characters; the first eight are the day.
  var bytes: [UInt8] { CalendarTime(seconds: secondsSince1970).basicISO }
}
