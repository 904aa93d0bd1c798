/// Reads the embedded expressions, all of them at the start. One that it cannot read is a bug.
struct PathTermParser {
  private let text: String
  private var rest: ArraySlice<UInt8>
  /// Empty at the end. A string keeps its opening quote.
  private var token = ""

  static func parse(_ text: String) -> PathTerm {
    var parser = Self(text: text, rest: ArraySlice(text.utf8))
    parser.advance()
    return parser.expression(until: "")
  }

  private mutating func expression(until end: String) -> PathTerm {
    defer { expect(end) }
    return expression(above: 0)
  }

  private mutating func expression(above precedence: Int) -> PathTerm {
    var term = chain()
    while let symbol = PathOperator(rawValue: token), symbol.precedence > precedence {
      advance()
      term = .binary(term, symbol, expression(above: symbol.precedence))
    }
    return term
  }

  private mutating func chain() -> PathTerm {
    var term = start()
    while [".", "[", "is", "as"].contains(token) {
      switch advance() {
      case ".": term = step(advance(), from: term)
      case "is": term = .isType(term, advance())
      case "as": term = .asType(term, advance())
      default:
        guard let index = Int(advance()) else { fail() }
        term = .index(term, index)
        expect("]")
      }
    }
    return term
  }

  private mutating func start() -> PathTerm {
    let word = advance()
    switch word {
    case "(": return expression(until: ")")
    case "$this": return .this
    case "%resource": return .resource
    case "%ucum": return .literal(.text("http://unitsofmeasure.org"))
    case "true", "false": return .literal(.truth(word == "true"))
    case _ where word.hasPrefix("'"): return .literal(.text(String(word.dropFirst())))
    default: return Int(word).map { .literal(.number($0)) } ?? step(word, from: .this)
    }
  }

  private mutating func step(_ name: String, from input: PathTerm) -> PathTerm {
    guard name.first?.isLowercase == true else { fail() }
    guard token == "(" else { return .child(input, name: Array(name.utf8)) }
    advance()
    defer { expect(")") }
    if name == "is" { return .isType(input, advance()) }
    if name == "as" { return .asType(input, advance()) }
    guard let function = PathFunction(rawValue: name) else { fail() }
    return .call(input, function, argument: token == ")" ? .this : expression(above: 0))
  }

  /// Returns the token that it leaves.
  @discardableResult
  private mutating func advance() -> String {
    let left = token
    rest.take(while: \.isBlank)
    if rest.skip("'") {
      token = "'" + rest.take { !$0.is("'") }.decoded
      rest = rest.dropFirst()
    } else {
      var next = rest.prefix { $0.isAlphanumeric || $0.is("$") || $0.is("%") }
      if next.isEmpty { next = rest.prefix { "!<=>".utf8.contains($0) } }
      if next.isEmpty { next = rest.prefix(1) }
      (token, rest) = (next.decoded, rest.dropFirst(next.count))
    }
    return left
  }

  private mutating func expect(_ expected: String) {
    if advance() != expected { fail() }
  }

  private func fail() -> Never { fatalError("This FHIRPath is not supported: \(text)") }
}
