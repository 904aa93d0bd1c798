/// Carries a mirror over to another mapping. It runs in the transaction that stores the mapping, while no batch is applied.
struct MappingChange {
  /// Keys that are converted at a time.
  static let keysMax: Int = 2_000

  let connection: Connection
  /// The mirrored table.
  let table: String
  let old: Mapping
  let new: Mapping

  func run() throws {
    try FormerColumns(connection: connection, table: table).change(from: old, to: new)
    try forgetSetAside()
    for rule in old.tables where !new.tables.contains(where: { $0.table == rule.table }) {
      try FormerRows(connection: connection, table: table).remember(rule.table)
    }
    for rule in new.tables where old.tables.first(where: { $0.table == rule.table })?.keyType != rule.keyType {
      try convertKeys(rule)
    }
    _ = try connection.pipeline(
      TableProgress.reload(table) + [
        Statement("UPDATE gantry_tables SET mapping = $2 WHERE table_name = $1", [.text(table), .text(new.text)])
      ])
  }

  /// Parked rows, rivals and images were made by the old columns and residency rules. The load makes them again.
  private func forgetSetAside() throws {
    for sql in [
      "DELETE FROM gantry_parked p USING gantry_mirror m WHERE m.table_name = $1 AND \(RowDigest.owns("m", "p"))",
      "DELETE FROM gantry_rivals r USING gantry_mirror m WHERE m.table_name = $1 AND m.id = r.id",
      "DELETE FROM gantry_dead_letters WHERE table_name = $1 AND image IS NOT NULL",
    ] { try connection.query(sql, [.text(table)]) }
    try connection.query(ParkedLetters.deleteOutdated)
  }

  /// A row must have one name: `007` and `7` are the same integer, and deleting one would delete the other.
  private func convertKeys(_ rule: TableRule) throws {
    try connection.query(
      """
      DELETE FROM gantry_parked p WHERE $1 IN (p.target_table, p.waiting_table)
        AND NOT EXISTS (SELECT 1 FROM gantry_mirror m WHERE \(RowDigest.owns("m", "p")))
      """, [.text(rule.table)])
    guard rule.keyType != .text else { return }
    try convertKeptKeys(rule)
    try connection.query(
      """
      DECLARE gantry_keys CURSOR FOR SELECT id, mapped_key FROM gantry_mirror
      WHERE table_name = $1 AND mapped_table = $2 AND mapped_key IS NOT NULL
      """, [.text(table), .text(rule.table)])
    while true {
      let rows: ResultRows = try connection.query("FETCH \(Self.keysMax) FROM gantry_keys")
      if rows.count == 0 { break }
      try convert(rows, rule)
    }
    try connection.query("CLOSE gantry_keys")
  }

  private func convertKeptKeys(_ rule: TableRule) throws {
    let rows = try connection.query(
      "SELECT id, target_key FROM gantry_kept_values WHERE target_table = $1", [.text(rule.table)])
    for row in 0..<rows.count {
      guard let key = rule.keyType.key(from: rows.bytes(row, 1)!) else { continue }
      try connection.query(
        "UPDATE gantry_kept_values SET id = $2, target_key = convert_from($3, 'UTF8') WHERE id = $1",
        [.bytes(rows.binary(row, 0)!), .bytes(ParkedRows.id(rule.table, key)), .bytes(key)])
    }
  }

  /// An item loses its row if the type cannot hold its key, or if another item has the converted key.
  private func convert(_ rows: ResultRows, _ rule: TableRule) throws {
    var items: ArrayColumn = ArrayColumn(.bytea)
    var keys: ArrayColumn = ArrayColumn(.text)
    var changed: [[UInt8]] = []
    for row in 0..<rows.count {
      let key: [UInt8]? = rule.keyType.key(from: rows.bytes(row, 1)!)
      guard key != rows.bytes(row, 1) else { continue }
      let item: [UInt8] = rows.binary(row, 0)!
      changed.append(item)
      items.append(item)
      keys.append(key)
    }
    let claim: Statement = Statement(
      """
      UPDATE gantry_mirror i SET mapped_table = v.target_table, mapped_key = v.target_key
      FROM (SELECT DISTINCT ON (b) a, $1::text, b FROM unnest($2::bytea[], $3::text[]) AS u(a, b) WHERE b IS NOT NULL)
        AS v(id, target_table, target_key)
      WHERE i.id = v.id AND NOT EXISTS (SELECT 1 FROM gantry_mirror m WHERE \(RowDigest.owns("m", "v")))
      """, [.text(rule.table), .array(items), .array(keys)])
    _ = try connection.pipeline([OwnerStatements.release(changed), claim])
  }
}
