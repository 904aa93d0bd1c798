internal import Items
internal import PostgreSQL

/// The values of unmapped columns and the edits of mapped ones, while their row is out of its table. No item has these values,
/// so `gantry_kept_values` holds them as texts until the row returns. Unlike parked rows, they outlast a change of mapping.
/// `row_values` has them by column name. Its member with the empty name, if any, has the ids of these columns.
struct KeptValues {
  struct Value {
    enum Origin {
      case user
      case columnDefault
      /// A default such as `now()` may have made it.
      case unknown
    }

    let column: LiveTable.Column
    let text: String?
    let origin: Origin
  }

  typealias Row = [Value]

  let table: TargetSchema.Table

  private func ids(_ keys: [[UInt8]]) -> Parameter {
    .array(ArrayColumn(.bytea, keys.map { ParkedRows.id(table.name, $0) }))
  }

  func save(_ rows: [[UInt8]: Row]) -> [Statement] {
    guard !rows.isEmpty else { return [] }
    let keys = rows.keys.inOrder
    var objects = ArrayColumn(.text)
    for key in keys {
      let texts = rows[key]!.map { JSONValue.Member(name: Array($0.column.name.utf8), value: .text($0.text)) }
      let ids = rows[key]!.map { JSONValue.Member(name: Array($0.column.name.utf8), value: .text($0.column.id)) }
      objects.append(JSONValue.object(texts + [JSONValue.Member(name: [], value: .object(ids))]).compact)
    }
    let sql = """
      INSERT INTO gantry_kept_values SELECT a, $1, b, c::jsonb FROM unnest($2, $3, $4) AS v(a, b, c)
      ON CONFLICT (id) DO UPDATE SET row_values = EXCLUDED.row_values
      """
    return [Statement(sql, [.text(table.name), ids(keys), .array(ArrayColumn(.text, keys)), .array(objects)])]
  }

  /// Follows columns that were renamed or replaced. Leaves out those that were dropped.
  func read(_ keys: [[UInt8]], on connection: Connection) throws -> [[UInt8]: Row] {
    guard !keys.isEmpty else { return [:] }
    let rows = try connection.query(
      """
      SELECT target_key, v.key, v.value, row_values -> '' ->> v.key
      FROM gantry_kept_values, jsonb_each_text(row_values) v WHERE id = ANY($1) AND v.key <> ''
      """, [ids(keys)])
    guard rows.count > 0 else { return [:] }
    let columns = try LiveTable(table: table, connection: connection).valueColumns()
    let present = Set(columns.map(\.id))
    return Dictionary(grouping: 0..<rows.count) { rows.bytes($0, 0)! }.mapValues { indices in
      let saved = indices.map { (name: rows.text($0, 1), value: rows.text($0, 2), id: rows.text($0, 3) ?? "") }
      return columns.compactMap { column in
        let found =
          saved.first { $0.id == column.id } ?? saved.first { $0.name == column.name && !present.contains($0.id) }
        return found.map { Value(column: column, text: $0.value, origin: .user) }
      }
    }
  }

  func forget(_ keys: [[UInt8]]) -> [Statement] {
    guard !keys.isEmpty else { return [] }
    return [Statement("DELETE FROM gantry_kept_values WHERE id = ANY($1)", [ids(keys)])]
  }
}
