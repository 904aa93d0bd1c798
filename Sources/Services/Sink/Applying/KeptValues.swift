/// The values of unmapped columns, while their row is out of its table but its item still exists. No item has these values,
/// so `gantry_kept_values` holds them as texts until the row returns. Unlike parked rows, they outlast a change of mapping.
/// `row_values` has them by column name. Its member with the empty name, if any, has the ids of these columns.
struct KeptValues {
  typealias Row = [(column: String, value: String?)]

  let table: TargetSchema.Table

  private func ids(_ keys: [[UInt8]]) -> Parameter {
    .array(ArrayColumn(.bytea, keys.map { ParkedRows.id(table.name, $0) }))
  }

  /// Runs before the rows are deleted. Keys without a row change nothing.
  func save(_ unmapped: [LiveTable.Column], of keys: [[UInt8]]) -> [Statement] {
    guard !unmapped.isEmpty else { return [] }
    let columns = [unmapped.map(\.name), unmapped.map(\.id)].map { texts in
      Parameter.array(ArrayColumn(.text, texts.map { Array($0.utf8) }))
    }
    let key = table.rule.columns[table.rule.key]
    let values = unmapped.map { "t.\(Identifier.quoted($0.name))::text" }.joined(separator: ", ")
    let sql = """
      INSERT INTO gantry_kept_values SELECT v.id, $1, v.key,
        jsonb_object($4, ARRAY[\(values)]) || jsonb_build_object('', jsonb_object($4, $5))
      FROM unnest($2::bytea[], $3::text[]) AS v(id, key)
      JOIN \(Identifier.quoted(table.name)) t ON t.\(Identifier.quoted(key.name)) = v.key\(key.type.cast)
      ON CONFLICT (id) DO UPDATE SET row_values = EXCLUDED.row_values
      """
    return [Statement(sql, [.text(table.name), ids(keys), .array(ArrayColumn(.text, keys))] + columns)]
  }

  /// Follows columns that were renamed or replaced. Leaves out those that were dropped or mapped meanwhile.
  func read(_ keys: [[UInt8]], on connection: Connection) throws -> [[UInt8]: Row] {
    guard !keys.isEmpty else { return [:] }
    let rows = try connection.query(
      """
      SELECT target_key, v.key, v.value, row_values -> '' ->> v.key
      FROM gantry_kept_values, jsonb_each_text(row_values) v WHERE id = ANY($1) AND v.key <> ''
      """, [ids(keys)])
    guard rows.count > 0 else { return [:] }
    let unmapped = try LiveTable(table: table, connection: connection).unmapped()
    let present = Set(unmapped.map(\.id))
    return Dictionary(grouping: 0..<rows.count) { rows.bytes($0, 0)! }.mapValues { indices in
      let saved = indices.map { (name: rows.text($0, 1), value: rows.text($0, 2), id: rows.text($0, 3) ?? "") }
      return unmapped.compactMap { column in
        let found =
          saved.first { $0.id == column.id } ?? saved.first { $0.name == column.name && !present.contains($0.id) }
        return found.map { (column.name, $0.value) }
      }
    }
  }

  func forget(_ keys: [[UInt8]]) -> [Statement] {
    guard !keys.isEmpty else { return [] }
    return [Statement("DELETE FROM gantry_kept_values WHERE id = ANY($1)", [ids(keys)])]
  }
}
