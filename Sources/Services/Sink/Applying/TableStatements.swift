internal import PostgreSQL

/// The SQL that reads and writes a mapped table, many rows a statement.
package enum TableStatements {
  /// Takes one `text[]` a column. Where there is no value the column's own default stands.
  ///
  /// - Parameters:
  ///   - changed: the columns that are written if the row exists. Nil: those that get a value.
  ///   - kept: columns in which a new row gets other values. Each takes one more parameter.
  package static func upsert(_ table: TargetSchema.Table, changed: [Int]? = nil, kept: [String] = []) -> String {
    let rules = table.rule.columns
    let names = rules.map { Identifier.quoted($0.name) }
    let given = rules.indices.filter { !kept.contains(rules[$0].name) }
    let values = given.map { index in
      let value = "v.c\(index)\(rules[index].type.cast)"
      guard index != table.rule.key, let expression = table.columns[index].defaultExpression else { return value }
      return "COALESCE(\(value), \(expression))"
    }
    let updates = (changed ?? given).filter { $0 != table.rule.key }.map { names[$0] }.map {
      changed == nil ? "\($0) = COALESCE(EXCLUDED.\($0), t.\($0))" : "\($0) = EXCLUDED.\($0)"
    }
    let action = updates.isEmpty ? "DO NOTHING" : "DO UPDATE SET \(updates.joined(separator: ", "))"
    let targets = (given.map { names[$0] } + kept.map(Identifier.quoted)).joined(separator: ", ")
    let sources = (values + kept.indices.map { "$\(rules.count + $0 + 1)" }).joined(separator: ", ")
    return """
      INSERT INTO \(Identifier.quoted(table.name)) AS t (\(targets)) \(kept.isEmpty ? "" : "OVERRIDING SYSTEM VALUE ")\
      SELECT \(sources) FROM \(input(table)) ON CONFLICT (\(names[table.rule.key])) \(action)
      """
  }

  /// One `text[]` a column.
  static func parameters(_ rows: [MappedRow], _ table: TargetSchema.Table) -> [Parameter] {
    table.columns.indices.map { index in
      var column = ArrayColumn(.text, capacity: 24 * rows.count)
      for row in rows { column.append(row.values[index] == MappedRow.unknown ? nil : row.values[index]) }
      return .array(column)
    }
  }

  /// Those parameters as rows `v`, with the columns `c0`, `c1`, … and `place`.
  private static func input(_ table: TargetSchema.Table) -> String {
    let arrays = table.columns.indices.map { "$\($0 + 1)::text[]" }.joined(separator: ", ")
    return "unnest(\(arrays)) WITH ORDINALITY AS v(\(table.columns.indices.map { "c\($0), " }.joined())place)"
  }

  /// Takes bases and locks their rows. Gives the place, and for each column its text and the text that the base implies.
  static func besideBases(_ table: TargetSchema.Table, _ columns: [LiveTable.Column]) -> String {
    let rules = table.rule.columns
    let pairs = columns.map { column in
      var implied = column.defaultText ?? "NULL"
      if let index = rules.firstIndex(where: { $0.name == column.name }) {
        let value = "v.c\(index)\(rules[index].type.cast)::\(column.type)::text"
        implied = "CASE WHEN v.c\(index) IS NULL THEN \(implied) ELSE \(value) END"
      }
      return ", t.\(Identifier.quoted(column.name))::text, \(implied)"
    }
    let key = rules[table.rule.key]
    return """
      SELECT v.place\(pairs.joined()) FROM \(input(table)), LATERAL (SELECT * FROM \(Identifier.quoted(table.name)) t
        WHERE t.\(Identifier.quoted(key.name)) = v.c\(table.rule.key)\(key.type.cast) FOR UPDATE) t
      """
  }

  /// Takes the keys as `text[]`.
  package static func delete(_ table: TargetSchema.Table) -> String {
    "DELETE FROM \(Identifier.quoted(table.name)) WHERE \(isAny(table, table.rule.key))"
  }

  /// Which of the keys there are.
  package static func existing(_ table: TargetSchema.Table) -> String {
    let key = Identifier.quoted(table.rule.columns[table.rule.key].name)
    return "SELECT \(key)::text FROM \(Identifier.quoted(table.name)) t WHERE \(isAny(table, table.rule.key))"
  }

  /// The rows that refer to one of the keys, all mapped columns as text.
  package static func referring(_ table: TargetSchema.Table, _ foreignKey: TargetSchema.ForeignKey) -> String {
    let columns = texts(table).joined(separator: ", ")
    return "SELECT \(columns) FROM \(Identifier.quoted(table.name)) WHERE \(isAny(table, foreignKey.column))"
  }

  /// The mapped columns as texts that ``upsert(_:changed:kept:)`` takes. The text of `money` has a currency sign.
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
        FROM \(input(table))
        LEFT JOIN \(Identifier.quoted(table.name)) t ON \(key) = v.c\(table.rule.key)\(rules[table.rule.key].type.cast)) x
      WHERE names IS DISTINCT FROM ''
      """
  }
}
