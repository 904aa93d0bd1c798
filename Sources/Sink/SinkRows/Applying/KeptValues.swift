/// The values of unmapped columns, while their row is out of its table but its item still exists. No item has these values,
/// so `gantry_kept_values` holds them as texts until the row returns. Unlike parked rows, they outlast a change of mapping.
struct KeptValues {
  typealias Row = [(column: String, value: String?)]

  let table: TargetSchema.Table

  private func ids(_ keys: [[UInt8]]) -> Parameter {
    .array(ArrayColumn(.bytea, keys.map { ParkedRows.id(table.name, $0) }))
  }

  /// Runs before the rows are deleted. Keys without a row change nothing.
  func save(_ unmapped: [String], of keys: [[UInt8]]) -> [Statement] {
    guard !unmapped.isEmpty else { return [] }
    let columns = Parameter.array(ArrayColumn(.text, unmapped.map { Array($0.utf8) }))
    let key = table.rule.columns[table.rule.key]
    let values = unmapped.map { "t.\(Identifier.quoted($0))::text" }.joined(separator: ", ")
    let sql = """
      INSERT INTO gantry_kept_values SELECT v.id, $1, v.key, jsonb_object($4, ARRAY[\(values)])
      FROM unnest($2::bytea[], $3::text[]) AS v(id, key)
      JOIN \(Identifier.quoted(table.name)) t ON t.\(Identifier.quoted(key.name)) = v.key\(key.type.cast)
      ON CONFLICT (id) DO UPDATE SET row_values = EXCLUDED.row_values
      """
    return [Statement(sql, [.text(table.name), ids(keys), .array(ArrayColumn(.text, keys)), columns])]
  }

  /// Leaves out columns that were dropped or mapped meanwhile.
  func read(_ keys: [[UInt8]], on connection: Connection) throws -> [[UInt8]: Row] {
    guard !keys.isEmpty else { return [:] }
    let rows = try connection.query(
      "SELECT target_key, v.key, v.value FROM gantry_kept_values, jsonb_each_text(row_values) v WHERE id = ANY($1)",
      [ids(keys)])
    guard rows.count > 0 else { return [:] }
    let unmapped = try LiveTable(table: table, connection: connection).unmapped()
    return (0..<rows.count).filter { unmapped.contains(rows.text($0, 1)!) }.reduce(into: [:]) { kept, row in
      kept[rows.bytes(row, 0)!, default: []].append((rows.text(row, 1)!, rows.text(row, 2)))
    }
  }

  func forget(_ keys: [[UInt8]]) -> [Statement] {
    guard !keys.isEmpty else { return [] }
    return [Statement("DELETE FROM gantry_kept_values WHERE id = ANY($1)", [ids(keys)])]
  }
}
