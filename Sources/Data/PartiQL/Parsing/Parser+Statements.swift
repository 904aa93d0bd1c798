internal import Expressions

extension Parser {
  mutating func statement() throws(StatementError) -> ParsedStatement {
    let parsed: ParsedStatement =
      switch current.spelling {
      case "select": try select(.select)
      case "exists": try exists()
      case "insert": try insert()
      case "update", "from": try update()
      case "delete": try delete()
      case "drop" where following.spelling == "table": throw StatementError("Unsupported operation: DropTable")
      default: throw try refusalOfExpression()
      }
    try finish()
    return parsed
  }

  private mutating func finish() throws(StatementError) {
    if take(";"), current.kind != .end {
      throw .malformed("Unexpected token after semicolon. (Only one query is allowed.)")
    }
    guard current.kind == .end else { throw .leftover }
  }

  /// In PartiQL any expression is a statement. The service parses it before it refuses it.
  private mutating func refusalOfExpression() throws(StatementError) -> StatementError {
    // In `SLECT * FROM t` the service sees a product, whose second factor begins an update.
    if current.isName, following.spelling == "*" { return .malformed("Expected data manipulation") }
    let bare: Syntax = try expression()
    try finish()
    switch bare.kind {
    case .call, .operation: return .checkOutsideTransaction
    default: return StatementError("Unsupported operation: \(bare.name)")
    }
  }

  private mutating func select(_ verb: ParsedStatement.Verb) throws(StatementError) -> ParsedStatement {
    try expect("select")
    var parsed = ParsedStatement(verb: verb)
    try columns(&parsed)
    guard take("from") else { throw .malformed("Expected FROM after SELECT list") }
    guard case .path(let source) = try term().kind else { throw StatementError("Unexpected from source") }
    parsed.source = source.components
    try alias(&parsed)
    if [",", "join", "inner", "left", "right", "full", "cross"].contains(current.spelling) {
      throw StatementError("Only select from a single table or index is supported.")
    }
    if take("where") { parsed.condition = try expression() }
    if take("order") { parsed.order = try order() }
    try refuseClause()
    return parsed
  }

  private mutating func columns(_ parsed: inout ParsedStatement) throws(StatementError) {
    if take("value") {
      if current.spelling == "from" { throw .malformed("Expected data manipulation") }
      throw StatementError("SELECT VALUE is not available; select * or attribute paths")
    }
    if take("distinct") { throw StatementError("Unsupported token in expression: DISTINCT") }
    _ = take("all")
    repeat {
      if ["select", "from", "where", "delete", "set", "update", "remove"].contains(current.spelling) {
        throw .malformed(
          "Expected identifier or an expression but found unexpected keyword '\(current.spelling)' in a select list.")
      }
      parsed.columns.append(try starOrExpression())
      try alias(&parsed)
    } while take(",")
  }

  private func refuseClause() throws(StatementError) {
    if current.spelling == "limit" { throw StatementError("Unsupported clause: LIMIT", at: following.position) }
    if current.spelling == "group" { throw StatementError("Unsupported clause: GROUP BY") }
    if current.spelling == "having" { throw StatementError("Unsupported clause: HAVING") }
  }

  private mutating func order() throws(StatementError) -> [PartiQLStatement.Ordering] {
    try expect("by")
    var order: [PartiQLStatement.Ordering] = []
    repeat {
      let key: Syntax = try expression()
      guard case .path(let path) = key.kind, path.isTopLevel else {
        throw StatementError("ORDER BY cannot sort by an expression; name a key attribute")
      }
      order.append(PartiQLStatement.Ordering(name: path.topLevelName, descends: !take("asc") && take("desc")))
    } while take(",")
    return order
  }

  private mutating func exists() throws(StatementError) -> ParsedStatement {
    advance()
    try expect("(")
    let parsed: ParsedStatement = try select(.exists)
    try expect(")")
    return parsed
  }

  private mutating func insert() throws(StatementError) -> ParsedStatement {
    advance()
    guard take("into") else { throw .malformed("Unexpected keyword") }
    let position = current.position
    let source: DocumentPath = try path()
    guard take("value") else {
      if current.spelling == "values", following.spelling == "(" { advance() }
      repeat { _ = try expression() } while take(",")
      try finish()
      throw StatementError(
        "Unsupported operation: Inserting multiple items in a single statement is not supported, "
          + #"use "INSERT INTO tableName VALUE item" instead"#)
    }
    let item: Syntax = try expression()
    return ParsedStatement(verb: .insert(item, table: position), source: source.components, returning: try returning())
  }

  /// `UPDATE t SET … WHERE …`, or `FROM t WHERE … SET …`.
  private mutating func update() throws(StatementError) -> ParsedStatement {
    let whereIsFirst: Bool = advance().spelling == "from"
    var parsed: ParsedStatement = ParsedStatement(verb: .update, source: try path().components)
    try alias(&parsed)
    if whereIsFirst, take("where") { parsed.condition = try expression() }
    while current.spelling == "set" || current.spelling == "remove" {
      let sets: Bool = advance().spelling == "set"
      repeat {
        let target: DocumentPath = try path()
        if sets { try expect("=") }
        parsed.changes.append((target, sets ? try expression() : nil))
        // One REMOVE takes one path.
        if !sets, current.spelling == "," { throw .leftover }
      } while take(",")
    }
    guard !parsed.changes.isEmpty else { throw .malformed("Expected data manipulation") }
    if !whereIsFirst, take("where") { parsed.condition = try expression() }
    parsed.returning = try returning()
    return parsed
  }

  private mutating func delete() throws(StatementError) -> ParsedStatement {
    advance()
    guard take("from") else { throw .malformed("Expected FROM after DELETE") }
    var parsed: ParsedStatement = ParsedStatement(verb: .delete, source: try path().components)
    try alias(&parsed)
    if take("where") { parsed.condition = try expression() }
    parsed.returning = try returning()
    return parsed
  }

  private mutating func alias(_ parsed: inout ParsedStatement) throws(StatementError) {
    guard take("as") || current.isName else { return }
    guard advance().isName else {
      throw .malformed("Expected identifier for AS-alias")
    }
    parsed.hasAlias = true
  }

  private mutating func returning() throws(StatementError) -> PartiQLStatement.Returning? {
    guard take("returning") else { return nil }
    let extent: String = advance().spelling
    let image: String = advance().spelling
    guard ["all", "modified"].contains(extent), ["old", "new"].contains(image) else {
      throw .malformed("Expected ( MODIFIED | ALL ) ( NEW | OLD ) in each returning element.")
    }
    guard take("*") else { throw StatementError("RETURNING takes no columns; end it with *") }
    if take(",") { throw StatementError("RETURNING gives only one image; remove the others") }
    return PartiQLStatement.Returning(isWhole: extent == "all", isOld: image == "old")
  }
}
