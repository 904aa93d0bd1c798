internal import PostgreSQL

/// Columns that a mapping once filled from an attribute. No load writes them again, so a new residency rule does not reach
/// their values. `gantry_tables.former_columns` lists each as `[table, column, attribute]`.
struct FormerColumns {
  let connection: Connection
  /// The mirrored table.
  let table: String

  /// Notes the columns that leave the mapping. Refuses a new rule while such a column has values of its attribute: the
  /// user may have written some of them, so the sink does not erase them.
  ///
  /// - Returns: every column that has had values of an attribute.
  func change(from old: Mapping, to new: Mapping) throws -> [Mapping.FilledColumn] {
    let rows = try connection.query(
      "SELECT c->>0, c->>1, c->>2 FROM gantry_tables, jsonb_array_elements(former_columns) c WHERE table_name = $1",
      [.text(table)])
    let stored = (0..<rows.count).map {
      Mapping.FilledColumn(table: rows.text($0, 0)!, name: rows.text($0, 1)!, attribute: rows.text($0, 2)!)
    }
    let former = (stored + old.filledColumns).filter { column in
      !new.tables.contains { $0.table == column.table && $0.columns.contains { $0.name == column.name } }
    }
    for rule in new.rules(addedTo: old) {
      for column in former where column.attribute == rule.name { try check(column, at: "\(new.file):\(rule.line)") }
    }
    let lists = [former.map(\.table), former.map(\.name), former.map(\.attribute)]
    let arrays = lists.map { Parameter.array(ArrayColumn(.text, $0.map { Array($0.utf8) })) }
    try connection.query(
      """
      UPDATE gantry_tables SET former_columns = (
        SELECT COALESCE(jsonb_agg(ARRAY[a, b, c]), '[]') FROM unnest($2, $3, $4) AS v(a, b, c))
      WHERE table_name = $1
      """, [.text(table)] + arrays)
    return stored + old.filledColumns
  }

  private func check(_ column: Mapping.FilledColumn, at place: String) throws {
    let (target, name) = (Identifier.quoted(column.table), Identifier.quoted(column.name))
    let found = try connection.query(
      "SELECT 1 FROM pg_attribute WHERE attrelid = to_regclass($1) AND attname = $2",
      [.text(target), .text(column.name)])
    let count = found.count == 0 ? 0 : try connection.query("SELECT count(\(name)) FROM \(target)").integer(0, 0)!
    guard count == 0 else {
      throw SinkError(
        "\(place): the rule cannot hide '\(column.attribute)' in the column \(name) of \(target), which has left the mapping "
          + "(rows with a value: \(count)). Map the column again, set it to NULL, or run: ALTER TABLE \(target) DROP \(name)"
      )
    }
  }
}
