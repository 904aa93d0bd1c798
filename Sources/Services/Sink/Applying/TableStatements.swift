/// The SQL that reads and writes a mapped table, many rows a statement.
package enum TableStatements {
  /// Takes one `text[]` a column. Where there is no value the column's own default stands.
  ///
  /// - Parameter kept: unmapped columns that a new row gets too. Each takes one more parameter.
  package static func upsert(_ table: TargetSchema.Table, kept: [String] = []) -> String {
    let rules = table.rule.columns
    let names = rules.map { Identifier.quoted($0.name) }
    let inputs = rules.indices.map { "$\($0 + 1)::text[]" }.joined(separator: ", ")
    let aliases = rules.indices.map { "c\($0)" }
    let values = zip(rules.indices, zip(rules, table.columns)).map { index, pair in
      let value = "v.\(aliases[index])\(pair.0.type.cast)"
      guard index != table.rule.key, let expression = pair.1.defaultExpression else { return value }
      return "COALESCE(\(value), \(expression))"
    }
    let updates = names.indices.filter { $0 != table.rule.key }.map { "\(names[$0]) = EXCLUDED.\(names[$0])" }
    let action = updates.isEmpty ? "DO NOTHING" : "DO UPDATE SET \(updates.joined(separator: ", "))"
    let targets = (names + kept.map(Identifier.quoted)).joined(separator: ", ")
    let sources = (values + kept.indices.map { "$\(rules.count + $0 + 1)" }).joined(separator: ", ")
    return """
      INSERT INTO \(Identifier.quoted(table.name)) (\(targets)) \(kept.isEmpty ? "" : "OVERRIDING SYSTEM VALUE ")\
      SELECT \(sources) FROM unnest(\(inputs)) AS v(\(aliases.joined(separator: ", "))) \
      ON CONFLICT (\(names[table.rule.key])) \(action)
      """
  }

  /// Takes the keys as `text[]`.
  package static func delete(_ table: TargetSchema.Table) -> String {
    "DELETE FROM \(Identifier.quoted(table.name)) WHERE \(isAny(table, table.rule.key))"
  }

  /// Which of the keys there are.
  package static func existing(_ table: TargetSchema.Table) -> String {
    let key = Identifier.quoted(table.rule.columns[table.rule.key].name)
    return "SELECT \(key)::text FROM \(Identifier.quoted(table.name)) WHERE \(isAny(table, table.rule.key))"
  }

  /// The rows that refer to one of the keys, all mapped columns as text.
  package static func referring(_ table: TargetSchema.Table, _ foreignKey: TargetSchema.ForeignKey) -> String {
    let columns = texts(table).joined(separator: ", ")
    return "SELECT \(columns) FROM \(Identifier.quoted(table.name)) WHERE \(isAny(table, foreignKey.column))"
  }

  /// The rows with these keys, in the form of ``ParkedRows/select``.
  package static func stored(_ table: TargetSchema.Table) -> String {
    let names = table.rule.columns.map { Identifier.quoted($0.name) }
    let literals = table.rule.columns.map { Identifier.literal($0.name) }
    return """
      SELECT \(Identifier.literal(table.name)), \(names[table.rule.key])::text, \
      to_json(ARRAY[\(literals.joined(separator: ", "))]::text[])::text, \
      to_json(ARRAY[\(texts(table).joined(separator: ", "))])::text \
      FROM \(Identifier.quoted(table.name)) WHERE \(isAny(table, table.rule.key))
      """
  }

  /// The mapped columns as texts that ``upsert(_:kept:)`` takes. The text of `money` has a currency sign.
  private static func texts(_ table: TargetSchema.Table) -> [String] {
    zip(table.rule.columns, table.columns).map { rule, column in
      Identifier.quoted(rule.name) + (column.type == "money" ? "::numeric" + rule.type.cast : "") + "::text"
    }
  }

  static func isAny(_ table: TargetSchema.Table, _ column: Int) -> String {
    let rule = table.rule.columns[column]
    let cast = rule.type.cast.isEmpty ? "" : "\(rule.type.cast)[]"
    return "\(Identifier.quoted(rule.name)) = ANY($1::text[]\(cast))"
  }
}
