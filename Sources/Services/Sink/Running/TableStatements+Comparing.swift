extension TableStatements {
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
