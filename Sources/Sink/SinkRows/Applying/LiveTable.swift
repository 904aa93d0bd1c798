/// A mapped table as it is during a transaction. A ``TargetSchema`` may be some seconds older than an `ALTER TABLE`.
struct LiveTable {
  let table: TargetSchema.Table
  let connection: Connection

  /// The lock of every writer. The table's definition cannot change while it is held.
  private var lock: Statement { Statement("LOCK \(Identifier.quoted(table.name)) IN ROW EXCLUSIVE MODE") }

  /// Locks the rows with these keys, and returns whether there are any.
  func hold(_ keys: [[UInt8]]) throws -> Bool {
    guard !keys.isEmpty else { return false }
    let rows = Statement(TableStatements.existing(table) + " ORDER BY 1 FOR UPDATE", [.array(ArrayColumn(.text, keys))])
    return try connection.pipeline([lock, rows])[1].count > 0
  }

  func unmapped() throws -> [String] {
    try columns().map(\.name).filter { name in !table.rule.columns.contains { $0.name == name } }
  }

  /// Throws if a column has a new type that would round a number of these rows.
  func refuseRounding(_ rows: [[UInt8]: MappedRow]) throws {
    let rules = table.rule.columns
    let numbers = rules.indices.filter { rules[$0].type == .number || rules[$0].type == .integer }
    guard !rows.isEmpty, !numbers.isEmpty else { return }
    for (name, type) in try columns() {
      guard let index = numbers.first(where: { rules[$0].name == name }), type != table.columns[index].type
      else { continue }
      // Only the text of a floating-point number has all its digits. The text of money is no number.
      let stored = "v::\(type)\(type == "money" ? "" : "::text")::numeric"
      let rounded = try connection.query(
        "SELECT FROM unnest($1::text[]::numeric[]) v WHERE \(stored) <> v LIMIT 1",
        [.array(ArrayColumn(.text, rows.values.compactMap { $0.values[index] }))])
      guard rounded.count > 0 else { continue }
      throw PostgresError(kind: .server, sqlState: "22003", message: "", table: table.name, column: name)
    }
  }

  /// Without those that PostgreSQL computes.
  private func columns() throws -> [(name: String, type: String)] {
    let sql = """
      SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute
      WHERE attrelid = to_regclass($1) AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
      """
    let rows = try connection.pipeline([lock, Statement(sql, [.text(Identifier.quoted(table.name))])])[1]
    return (0..<rows.count).map { (rows.text($0, 0)!, rows.text($0, 1)!) }
  }
}
