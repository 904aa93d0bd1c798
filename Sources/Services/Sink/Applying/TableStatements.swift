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

  /// Which rows the table lacks (NULL) or has otherwise (the names of the columns). Takes what ``upsert(_:)`` takes. Where
  /// a column's own default stands, any value is right.
  static func differing(_ table: TargetSchema.Table) -> String {
    let rules = table.rule.columns
    let inputs = rules.indices.map { "$\($0 + 1)::text[]" }.joined(separator: ", ")
    let aliases = rules.indices.map { "c\($0)" }.joined(separator: ", ")
    let key = "t.\(Identifier.quoted(rules[table.rule.key].name))"
    let differences = rules.indices.filter { $0 != table.rule.key }.map { index in
      let column = table.columns[index]
      let stored = "t.\(Identifier.quoted(rules[index].name))"
      let value = "v.c\(index)\(rules[index].type.cast)"
      let differs =
        rules[index].type == .json
        ? "\(stored)::jsonb IS DISTINCT FROM \(value)" : "\(stored) IS DISTINCT FROM \(value)::\(column.type)"
      let counts = column.defaultExpression == nil ? differs : "v.c\(index) IS NOT NULL AND \(differs)"
      return "CASE WHEN \(counts) THEN \(Identifier.literal(rules[index].name)) END"
    }
    let names = differences.isEmpty ? "''" : "concat_ws(', ', \(differences.joined(separator: ", ")))"
    return """
      SELECT place, names FROM (
        SELECT v.place, CASE WHEN \(key) IS NOT NULL THEN \(names) END AS names
        FROM unnest(\(inputs)) WITH ORDINALITY AS v(\(aliases), place)
        LEFT JOIN \(Identifier.quoted(table.name)) t ON \(key) = v.c\(table.rule.key)\(rules[table.rule.key].type.cast)) x
      WHERE names IS DISTINCT FROM ''
      """
  }
}
