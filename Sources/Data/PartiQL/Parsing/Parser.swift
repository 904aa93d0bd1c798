internal import Items

/// A recursive descent parser. Its extensions hold the grammar of statements, operators and terms.
struct Parser {
  private static let symbolNames = [
    "(": "LEFT_PAREN", ")": "RIGHT_PAREN", "]": "RIGHT_BRACKET", "}": "RIGHT_CURLY", ":": "COLON",
    ">>": "RIGHT_DOUBLE_ANGLE_BRACKET", "=": "'='", "and": "AND keyword",
  ]

  private let tokens: [StatementToken]
  private let parameters: [AttributeValue]
  private var offset: Int = 0
  private(set) var parametersUsed: Int = 0
  /// Of the recursion. Parentheses add to it, but not to the depth of the tree.
  var depth: Int = 0

  init(_ tokens: [StatementToken], _ parameters: [AttributeValue]) {
    self.tokens = tokens
    self.parameters = parameters
  }

  var current: StatementToken { tokens[offset] }
  var following: StatementToken { tokens[min(offset + 1, tokens.count - 1)] }

  /// Stays at the end once it is there.
  @discardableResult
  mutating func advance() -> StatementToken {
    defer { offset = min(offset + 1, tokens.count - 1) }
    return current
  }

  mutating func take(_ spelling: String) -> Bool {
    guard current.spelling == spelling else { return false }
    advance()
    return true
  }

  mutating func expect(_ spelling: String) throws(StatementError) {
    guard take(spelling) else {
      throw .malformed("Expected \(Self.symbolNames[spelling] ?? spelling.uppercased())")
    }
  }

  /// - Parameter complaint: what the service says if there is no name in this place.
  mutating func name(or complaint: String) throws(StatementError) -> [UInt8] {
    guard current.isName, !UnusedKeywords.all.contains(current.spelling) else { throw .malformed(complaint) }
    return advance().bytes
  }

  /// Goes on with null if there are too few, because syntax errors are reported first.
  mutating func nextParameter() -> AttributeValue {
    parametersUsed += 1
    return parametersUsed <= parameters.count ? parameters[parametersUsed - 1] : .null
  }
}
