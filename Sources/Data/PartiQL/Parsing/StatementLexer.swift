/// Splits a statement into tokens, and drops blanks and comments.
struct StatementLexer {
  /// Longer ones come first.
  private static let symbols: [[UInt8]] = "<< >> <= >= <> != || = ? , : . ( ) [ ] { } < > * + - / % ;"
    .split(separator: " ").map { Array($0.utf8) }

  private let input: [UInt8]
  private var offset: Int = 0
  private var position: Position = Position()

  private init(_ input: [UInt8]) { self.input = input }

  /// The last token is of the kind `end`.
  static func tokens(of text: [UInt8]) throws(StatementError) -> [StatementToken] {
    var lexer: StatementLexer = StatementLexer(text)
    var tokens: [StatementToken] = []
    while tokens.last?.kind != .end {
      try lexer.skipBlanks()
      lexer.position.length = 0
      var start: Position = lexer.position
      let (kind, bytes): (StatementToken.Kind, [UInt8]) = try lexer.token()
      start.length = lexer.position.length
      tokens.append(StatementToken(kind, bytes, at: start))
    }
    return tokens
  }

  private mutating func token() throws(StatementError) -> (StatementToken.Kind, [UInt8]) {
    guard let first = peek() else { return (.end, []) }
    if first == "'" || first == "\"" { return (first == "'" ? .string : .quotedName, try quoted(by: first)) }
    if first.isDigit || (first == "." && peek(1)?.isDigit == true) { return (.number, try number()) }
    if first.beginsWord {
      let start: Int = offset
      skip { $0.beginsWord || $0.isDigit }
      return (.word, Array(input[start..<offset]))
    }
    if first == "`" {
      throw StatementError("Backticks are not allowed; put strings in single quotes and names in double quotes")
    }
    guard let symbol = Self.symbols.first(where: { input[offset...].starts(with: $0) }) else { throw .malformed() }
    advance(symbol.count)
    return (.symbol, symbol)
  }

  /// Two quotes in a row stand for one.
  private mutating func quoted(by quote: Unicode.Scalar) throws(StatementError) -> [UInt8] {
    var bytes: [UInt8] = []
    advance()
    while let next = peek() {
      if next == quote {
        advance()
        guard peek() == quote else { return bytes }
      }
      bytes.append(input[offset])
      advance()
    }
    throw .malformed()
  }

  private mutating func number() throws(StatementError) -> [UInt8] {
    let start: Int = offset
    skip { $0.isDigit }
    if peek() == "." { advance() }
    skip { $0.isDigit }
    if peek() == "e" || peek() == "E" {
      advance(peek(1) == "+" || peek(1) == "-" ? 2 : 1)
      skip { $0.isDigit }
    }
    let text: [UInt8] = Array(input[start..<offset])
    guard NumberLiteral.scale(of: text) != nil else { throw .malformed() }
    return text
  }

  private mutating func skipBlanks() throws(StatementError) {
    while true {
      skip { $0 == " " || (9...13).contains($0.value) }
      if peek() == "-", peek(1) == "-" {
        skip { $0 != "\n" && $0 != "\r" }
      } else if peek() == "/", peek(1) == "*" {
        advance(2)
        while let next = peek(), next != "*" || peek(1) != "/" { advance() }
        guard peek() != nil else { throw .malformed() }
        advance(2)
      } else {
        return
      }
    }
  }

  /// One byte. Only ASCII has a meaning outside of quotes.
  private func peek(_ ahead: Int = 0) -> Unicode.Scalar? {
    offset + ahead < input.count ? Unicode.Scalar(input[offset + ahead]) : nil
  }

  private mutating func skip(while matches: (Unicode.Scalar) -> Bool) {
    while let next = peek(), matches(next) { advance() }
  }

  private mutating func advance(_ count: Int = 1) {
    for byte in input[offset..<offset + count] where !UTF8.isContinuation(byte) {
      let endsLine: Bool = byte == UInt8(ascii: "\n")
      position.length += 1
      position.line += endsLine ? 1 : 0
      position.column = endsLine ? 1 : position.column + 1
    }
    offset += count
  }
}

extension Unicode.Scalar {
  fileprivate var isDigit: Bool { self >= "0" && self <= "9" }
  fileprivate var beginsWord: Bool {
    switch self {
    case "a"..."z", "A"..."Z", "_", "$": true
    default: false
    }
  }
}
