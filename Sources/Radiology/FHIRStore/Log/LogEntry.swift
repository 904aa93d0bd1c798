internal import Items

/// One part of a commit. Each takes one number of the log.
enum LogEntry: Sendable {
  case change(ResourceChange)
  /// Takes the versions with these numbers out of every index that reads it.
  case erasure([Int])

  /// Stands in the place of an erased version, so that later ones keep their numbers.
  static let blank = Self.erasure([])

  private static let erasureHead = JSONValue.members(["method": .text("ERASE")])
  private static let lineBreak = UInt8(ascii: "\n")

  /// Nil for a change.
  var erased: [Int]? { if case .erasure(let numbers) = self { numbers } else { nil } }

  /// The stored form is two lines of JSON.
  var lines: [UInt8] {
    let values: [JSONValue] =
      switch self {
      case .change(let change): [change.head, change.resource]
      case .erasure(let numbers): [Self.erasureHead, .array(numbers.map { .integer($0) })]
      }
    return values.flatMap { $0.serialized + [Self.lineBreak] }
  }

  static func all(in text: [UInt8]) throws -> [Self] {
    let lines = try text.split(separator: lineBreak).map { try JSONValue(parsing: Array($0)) }
    return try stride(from: 1, to: lines.count, by: 2).map { place in
      if lines[place - 1] == erasureHead { return .erasure(lines[place].elements?.compactMap(\.integer) ?? []) }
      return .change(try ResourceChange(head: lines[place - 1], resource: lines[place]))
    }
  }
}
