internal import FHIRModel
internal import Glibc
internal import TimeZones

/// A date or a number of a query, with its prefix.
struct RangeComparison {
  private enum Prefix: String {
    case eq, ne, gt, lt, ge, le, sa, eb, ap
  }

  /// A date may stand for several keys, and each row tells which one it is compared with.
  private struct Bound {
    let lowest: [UInt8]
    let highest: [UInt8]
    /// Nil if the two keys are equal.
    let date: DateBound?

    init(_ key: [UInt8]) {
      lowest = key
      highest = key
      date = nil
    }

    init(_ date: DateBound) {
      lowest = SearchValue.key(microseconds: date.earliest)
      highest = SearchValue.key(microseconds: date.latest)
      self.date = lowest == highest ? nil : date
    }
  }

  /// fhirclient still sends the signs of FHIR's first release.
  private static let signs: [(text: String, prefix: Prefix)] = [(">=", .ge), ("<=", .le), (">", .gt), ("<", .lt)]

  private let prefix: Prefix
  private let start: Bound
  /// The first key after the range.
  private let end: Bound

  var lowerBound: [UInt8]? { [.gt, .ge, .sa].contains(prefix) ? start.lowest : nil }
  var upperBound: [UInt8]? { [.lt, .le, .eb].contains(prefix) ? end.highest : nil }

  init(date value: EscapedValue, in zone: TimeZoneRules) throws {
    let (prefix, text) = Self.split(value)
    guard let date = FHIRTime(text) else {
      throw SearchFault.expected("a date such as 2026, ge2026-03-01 or lt2026-03-01T08:30:00Z")
    }
    let margin = prefix == .ap ? abs(Int64(time(nil)) * 1_000_000 - date.microseconds.lowerBound) / 10 : 0
    let bounds = DateBound.both(of: date, in: zone, margin: margin)
    self.prefix = prefix
    start = Bound(bounds.start)
    end = Bound(bounds.end)
  }

  init(number value: EscapedValue) throws {
    let (prefix, text) = Self.split(value)
    guard let number = SearchNumber(text) else { throw SearchFault.expected("a number such as 5.4, gt100 or le1e-3") }
    self.prefix = prefix
    let keys: (start: [UInt8], end: [UInt8]) =
      switch prefix {
      case .eq, .ne: (number.precision.low.key, number.precision.high.key)
      case .ap: (number.surroundings.low.key, number.surroundings.high.key + [0])
      default: (number.key, number.key + [0])
      }
    start = Bound(keys.start)
    end = Bound(keys.end)
  }

  func condition(in slot: SearchSlot) -> RowCondition {
    func range(_ column: RangeColumn, from: Bound? = nil, before: Bound? = nil) -> SQL {
      let keys = slot.keys(
        from: from?.lowest ?? SearchValue.lowest, before: before?.highest ?? SearchValue.beyond, in: column)
      let tests = [from?.date?.test(column, ">="), before?.date?.test(column, "<")]
      return ([keys] + tests.compactMap(\.self)).listed(by: " AND ")
    }
    var isInside: SQL { "\(range(.key, from: start, before: end)) AND \(range(.high, from: start, before: end))" }
    let sql: SQL =
      switch prefix {
      case .eq: isInside
      case .ne: "\(slot.hasKey) AND NOT (\(isInside))"
      case .gt: range(.high, from: end)
      case .ge: range(.high, from: start)
      case .lt: range(.key, before: start)
      case .le: range(.key, before: end)
      case .sa: range(.key, from: end)
      case .eb: range(.high, before: start)
      case .ap: "\(range(.key, before: end)) AND \(range(.high, from: start))"
      }
    return RowCondition(sql: sql)
  }

  private static func split(_ value: EscapedValue) -> (Prefix, [UInt8]) {
    let text = value.withPluses
    if let sign = signs.first(where: { text.starts(with: $0.text.utf8) }) {
      return (sign.prefix, Array(text.dropFirst(sign.text.count)))
    }
    let prefix = Prefix(rawValue: String(decoding: text.prefix(2), as: UTF8.self))
    return prefix.map { ($0, Array(text.dropFirst(2))) } ?? (.eq, text)
  }
}
