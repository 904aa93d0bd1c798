internal import FHIRModel

/// One end of a date in a row, with the way that it was written. A search applies the site's zone, so rows need none.
struct StoredMoment {
  /// The code of a time in UTC. Its writer's day is unknown, so the site's day counts.
  static let utcCode = 0
  /// The code of a date without a time. Any other code is this one plus an offset in minutes.
  static let dateCode = 1_024
  /// The column `scope` has the start's code in so many low bits, and above them the end's.
  private static let codeBits = 16

  /// Since 1970. A date without a time counts as in UTC.
  let microseconds: Int64
  private let code: Int

  static func scope(start: Self?, end: Self?) -> Int { (start?.code ?? utcCode) | (end?.code ?? utcCode) << codeBits }

  static func code(of column: RangeColumn) -> SQL {
    column == .key ? "(scope & \(constant: (1 << codeBits) - 1))" : "(scope >> \(constant: codeBits))"
  }

  init(startOf time: FHIRTime) { self.init(time.microseconds.lowerBound, of: time) }

  init(endOf time: FHIRTime) { self.init(time.microseconds.upperBound - 1, of: time) }

  private init(_ microseconds: Int64, of time: FHIRTime) {
    self.microseconds = microseconds
    code = time.hasTime && time.offsetMinutes == 0 ? Self.utcCode : Self.dateCode + time.offsetMinutes
  }
}
