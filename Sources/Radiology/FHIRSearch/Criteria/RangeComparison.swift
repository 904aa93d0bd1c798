internal import FHIRModel
internal import Glibc

/// A date or a number of a query, with its prefix.
struct RangeComparison {
  private enum Prefix: String {
    case eq, ne, gt, lt, ge, le, sa, eb, ap
  }

  /// fhirclient still sends the signs of FHIR's first release.
  private static let signs: [(text: String, prefix: Prefix)] = [(">=", .ge), ("<=", .le), (">", .gt), ("<", .lt)]

  private let prefix: Prefix
  private let start: [UInt8]
  /// The first key after the range.
  private let end: [UInt8]

  var lowerBound: [UInt8]? { [.gt, .ge, .sa].contains(prefix) ? start : nil }
  var upperBound: [UInt8]? { [.lt, .le, .eb].contains(prefix) ? end : nil }

  init(date value: EscapedValue) throws {
    let (prefix, text) = Self.split(value)
    guard let span = FHIRTime(text)?.microseconds else {
      throw SearchFault.expected("a date such as 2026, ge2026-03-01 or lt2026-03-01T08:30:00Z")
    }
    let margin = prefix == .ap ? abs(Int64(time(nil)) * 1_000_000 - span.lowerBound) / 10 : 0
    self.prefix = prefix
    start = SearchValue.key(microseconds: span.lowerBound - margin)
    end = SearchValue.key(microseconds: span.upperBound + margin)
  }

  init(number value: EscapedValue) throws {
    let (prefix, text) = Self.split(value)
    guard let number = SearchNumber(text) else { throw SearchFault.expected("a number such as 5.4, gt100 or le1e-3") }
    self.prefix = prefix
    switch prefix {
    case .eq, .ne: (start, end) = (number.precision.low.key, number.precision.high.key)
    case .ap: (start, end) = (number.surroundings.low.key, number.surroundings.high.key + [0])
    default: (start, end) = (number.key, number.key + [0])
    }
  }

  func condition(in slot: SearchSlot) -> RowCondition {
    let isInside: SQL = "\(slot.keys(from: start, before: end)) AND \(slot.keys(from: start, before: end, in: "high"))"
    let sql: SQL =
      switch prefix {
      case .eq: isInside
      case .ne: "\(slot.hasKey) AND NOT (\(isInside))"
      case .gt: slot.keys(from: end, in: "high")
      case .ge: slot.keys(from: start, in: "high")
      case .lt: slot.keys(from: SearchValue.lowest, before: start)
      case .le: slot.keys(from: SearchValue.lowest, before: end)
      case .sa: slot.keys(from: end)
      case .eb: slot.keys(before: start, in: "high")
      case .ap: "\(slot.keys(before: end)) AND \(slot.keys(from: start, in: "high"))"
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
