internal import PostgreSQL
internal import Streams

/// A row of an item whose last change was refused: it is one that the item was earlier, and may have a unique value that
/// another item has now. Two items that exchange such values would be in each other's way for good.
struct StaleRow {
  let applier: Applier
  let connection: Connection

  /// Takes away the stale row that has what `row` needs. What refers to it waits until its item is a row again.
  ///
  /// - Parameter refusal: of the row, by a unique constraint.
  /// - Returns: whether there was one.
  func remove(inTheWayOf row: MappedRow, _ refusal: PostgresError) throws -> Bool {
    guard refusal.table == applier.schema.tables[row.table].name, let name = try obstacle(to: row, refusal.constraint)
    else { return false }
    let place = BatchPlace.removing([name], of: applier.shape.name, evictsRefused: true)
    do {
      return try applier.retry(nil, from: place, on: connection).rows[name.table] > 0
    } catch let error as PostgresError where error.isAboutData {
      return false
    }
  }

  /// The row that has the same values in the columns and expressions of the constraint's index.
  private func obstacle(to row: MappedRow, _ constraint: String) throws -> RowName? {
    let table: TargetSchema.Table = applier.schema.tables[row.table]
    guard let search: String = try search(table, constraint) else { return nil }
    let rows: ResultRows
    do throws(PostgresError) {
      rows = try connection.query(search, [.array(ParkedRows.values(row))])
    } catch {
      // The index may have columns that the mapping does not fill.
      guard error.isAboutSchema else { throw error }
      return nil
    }
    guard let stored = rows.count == 1 ? rows.bytes(0, 0) : nil else { return nil }
    let name = RowName(table: row.table, key: table.rule.keyType.canonical(stored))
    return name.key == row.key ? nil : name
  }

  /// The query for the obstacle's key. It takes a row's values as one `text[]`.
  private func search(_ table: TargetSchema.Table, _ constraint: String) throws -> String? {
    let index: ResultRows = try connection.query(
      """
      SELECT (SELECT string_agg(pg_get_indexdef(x.indexrelid, k, false), ', ') FROM generate_series(1, x.indnkeyatts) k),
        COALESCE(pg_get_expr(x.indpred, x.indrelid), 'true')
      FROM pg_index x WHERE x.indrelid = to_regclass($1) AND x.indexrelid IN (SELECT oid FROM pg_class WHERE relname = $2)
      """, [.text(Identifier.quoted(table.name)), .text(constraint)])
    guard index.count == 1, let terms: String = index.text(0, 0) else { return nil }
    let values: [String] = table.rule.columns.enumerated().map { place, rule in
      "($1::text[])[\(place + 1)]\(rule.type.cast)::\(table.columns[place].type) AS \(Identifier.quoted(rule.name))"
    }
    return """
      WITH gantry_wanted AS (SELECT \(terms) FROM (SELECT \(values.joined(separator: ", "))) v)
      SELECT \(Identifier.quoted(table.rule.columns[table.rule.key].name))::text FROM \(Identifier.quoted(table.name))
      WHERE (\(terms)) = (SELECT * FROM gantry_wanted) AND \(index.text(0, 1)!)
      """
  }
}
