internal import PostgreSQL

/// A part of a statement. An interpolated value becomes a parameter, so only literals can reach the text.
struct SQL: ExpressibleByStringInterpolation, StringInterpolationProtocol, Sendable {
  private enum Piece {
    case text(String)
    case value(Parameter)
  }

  private var pieces: [Piece] = []

  init(stringLiteral text: String) { pieces = [.text(text)] }
  init(stringInterpolation: Self) { self = stringInterpolation }
  init(literalCapacity: Int, interpolationCount: Int) {}

  mutating func appendLiteral(_ text: String) { pieces.append(.text(text)) }
  mutating func appendInterpolation(_ part: Self) { pieces += part.pieces }
  mutating func appendInterpolation(_ value: Parameter) { pieces.append(.value(value)) }
  mutating func appendInterpolation(_ value: Int) { pieces.append(.value(.integer(value))) }
  mutating func appendInterpolation(_ value: [UInt8]) { pieces.append(.value(.bytes(value))) }
  mutating func appendInterpolation(text: String) { pieces.append(.value(.text(text))) }
  mutating func appendInterpolation(texts: [String]) { pieces.append(.value(.texts(texts))) }
  mutating func appendInterpolation(list: [Int]) { pieces += [.value(.list(list)), .text("::bigint[]")] }
  mutating func appendInterpolation(constant: Int) { pieces.append(.text("\(constant)")) }
  mutating func appendInterpolation(sortColumn index: Int) { pieces.append(.text("sort\(index)")) }

  var statement: Statement {
    pieces.reduce(into: Statement("")) { statement, piece in
      switch piece {
      case .text(let text): statement.sql += text
      case .value(let value):
        statement.parameters.append(value)
        statement.sql += "$\(statement.parameters.count)"
      }
    }
  }
}

extension [SQL] {
  var all: SQL { isEmpty ? "TRUE" : combined(by: "AND") }
  var either: SQL { isEmpty ? "FALSE" : combined(by: "OR") }
  var union: SQL { combined(by: "UNION ALL") }

  /// Each part is in parentheses, and so is the whole.
  func combined(by word: SQL) -> SQL { "((\(listed(by: ") \(word) ("))))" }

  func listed(by separator: SQL = ", ") -> SQL {
    dropFirst().reduce(into: first ?? "") { list, part in
      list.appendInterpolation(separator)
      list.appendInterpolation(part)
    }
  }
}
