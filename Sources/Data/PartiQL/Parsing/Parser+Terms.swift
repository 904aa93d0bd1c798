internal import Expressions
internal import Items

extension Parser {
  mutating func term() throws(StatementError) -> Syntax {
    let position: Position = current.position
    if current.isName {
      if current.kind == .word, following.spelling == "(" { return try call() }
      return try Syntax(.path(path(or: "Unexpected keyword")), at: position)
    }
    if take("[") { return try Syntax(.list, elements(until: "]"), at: position) }
    if take("<<") { return try Syntax(.bag, elements(until: ">>"), at: position) }
    if take("{") { return try Syntax(.tuple, members(), at: position) }
    guard take("(") else { return try Syntax(scalar(), at: position) }
    let inner: Syntax = try expression()
    try expect(")")
    return inner
  }

  mutating func starOrExpression() throws(StatementError) -> Syntax {
    current.spelling == "*" ? try Syntax(.star, at: advance().position) : try expression()
  }

  mutating func elements(until closing: String) throws(StatementError) -> [Syntax] {
    if take(closing) { return [] }
    var elements: [Syntax] = []
    repeat { elements.append(try starOrExpression()) } while take(",")
    try expect(closing)
    return elements
  }

  mutating func path(or complaint: String = "Expected identifier for simple path") throws(StatementError)
    -> DocumentPath
  {
    var components: [DocumentPath.Component] = [.name(try name(or: complaint))]
    while let next = try component() { components.append(next) }
    guard !components.contains(.name([])) else { throw .emptyName }
    guard let path = DocumentPath(components) else {
      throw StatementError("The document path has too many nesting levels; nesting levels: \(components.count)")
    }
    return path
  }

  private mutating func component() throws(StatementError) -> DocumentPath.Component? {
    if take(".") {
      if take("*") { throw StatementError("A path cannot contain .*; name the member") }
      return .name(try name(or: "Invalid path dot component"))
    }
    guard take("[") else { return nil }
    if take("*") { throw StatementError("A path cannot contain [*]; give the position in the list") }
    let isString: Bool = current.kind == .string
    let inner: Syntax = try expression()
    try expect("]")
    if isString, case .value(.string(let name)) = inner.kind { return .name(name) }
    guard case .number(let digits) = inner.kind else {
      throw StatementError("Unexpected path component", at: inner.position)
    }
    guard let index = Int(digits.text), (0...ExpressionLimits.listIndexMax).contains(index) else {
      throw StatementError("List index is not within the allowable range; index: [\(digits.text)]", at: inner.position)
    }
    return .index(index)
  }

  private mutating func scalar() throws(StatementError) -> Syntax.Kind {
    let token: StatementToken = advance()
    switch (token.kind, token.spelling) {
    case (.string, _): return .value(.string(token.bytes))
    case (.number, _): return .number(token.bytes)
    case (_, "?"): return .value(nextParameter())
    case (_, "true"), (_, "false"): return .value(.bool(token.spelling == "true"))
    case (_, "null"): return .value(.null)
    case (_, "missing"): return .missing
    case _ where token.isOperator: throw .malformed("Unexpected operator")
    default: throw .malformed(token.kind == .word ? "Unexpected keyword" : "Unexpected term")
    }
  }

  private mutating func call() throws(StatementError) -> Syntax {
    let name: StatementToken = advance()
    try expect("(")
    return try Syntax(.call(name.spelling), elements(until: ")"), at: name.position)
  }

  private mutating func members() throws(StatementError) -> [Syntax] {
    if take("}") { return [] }
    var members: [Syntax] = []
    repeat {
      members.append(try expression())
      try expect(":")
      members.append(try expression())
    } while take(",")
    try expect("}")
    return members
  }
}
