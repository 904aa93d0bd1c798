internal import PostgreSQL

/// SQL that empties the rows of a table but for their keys. It covers the columns that users have added.
struct BlankedTable {
  /// The primary key's column.
  let key: String
  /// All that can be written, with commas.
  let columns: String
  /// For the `SET` of the row `t`.
  let assignments: String

  /// Nil if there is no such table, or it has no primary key.
  init?(_ name: String, on connection: Connection) throws {
    let rows = try connection.query(
      """
      SELECT quote_ident(attname), (
          SELECT string_agg(contype::text, '') FROM pg_constraint
          WHERE conrelid = attrelid AND contype IN ('p', 'f') AND attnum = ANY(conkey)),
        attnotnull, typcategory, format_type(atttypid, atttypmod)
      FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
      WHERE attrelid = to_regclass($1) AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum
      """, [.text(Identifier.quoted(name))])
    let all = 0..<rows.count
    guard let key = all.first(where: { rows.text($0, 1)?.contains("p") == true }).flatMap({ rows.text($0, 0) }) else {
      return nil
    }
    self.key = key
    columns = all.compactMap { rows.text($0, 0) }.joined(separator: ", ")
    assignments = all.filter { rows.isNull($0, 1) }.compactMap { row -> String? in
      let value = rows.flag(row, 2) ? Self.placeholder(rows.text(row, 3), type: rows.text(row, 4) ?? "", key) : "NULL"
      return value.map { "\(rows.text(row, 0) ?? "") = \($0)" }
    }.joined(separator: ", ")
  }

  /// For a column that takes no NULL. A text may have to be unique. Numbers and flags stay.
  private static func placeholder(_ category: String?, type: String, _ key: String) -> String? {
    switch (category, type) {
    case ("S", _): "('erased-' || left(md5(t.\(key)::text), 13))::\(type)"
    case ("D", _): "'0001-01-01 00:00'"
    case ("A", _), (_, "json"), (_, "jsonb"): "'{}'"
    case (_, "bytea"): "''"
    default: nil
    }
  }
}
