internal import PostgreSQL

/// The mirror that a sink finds at its start. If rows are missing, the table is loaded again. In an earlier release a row
/// vanished when its key went from one item to another and the first one was deleted.
struct CarriedMirror {
  let connection: Connection
  let schema: TargetSchema
  /// The mirrored table.
  let table: String

  /// Looks once; a mirror that this release began has nothing to look for.
  func check() throws {
    let due = try connection.query(
      "SELECT 1 FROM gantry_tables WHERE table_name = $1 AND rows_checked_at IS NULL", [.text(table)])
    guard due.count == 1 else { return }
    let isIncomplete = try schema.matchOrder.contains { try lacksRows(schema.tables[$0]) }
    try connection.query(
      """
      UPDATE gantry_tables SET rows_checked_at = clock_timestamp(), loaded_at = CASE WHEN $2::boolean THEN NULL ELSE loaded_at END
      WHERE table_name = $1
      """, [.text(table), .text(isIncomplete ? "t" : "f")])
  }

  /// Whether a table is empty although items have rows in it: it was truncated, or dropped and created again.
  func hasEmptiedTable() throws -> Bool {
    try schema.matchOrder.contains { try lacksRows(schema.tables[$0], matching: "true") }
  }

  private func lacksRows(_ target: TargetSchema.Table) throws -> Bool {
    let key = target.rule.columns[target.rule.key]
    return try lacksRows(target, matching: "t.\(Identifier.quoted(key.name)) = m.mapped_key\(key.type.cast)")
  }

  /// Whether an item `m` should have a row, but no row `t` meets the condition.
  private func lacksRows(_ target: TargetSchema.Table, matching condition: String) throws -> Bool {
    try connection.query(
      """
      SELECT 1 FROM (
        SELECT m.mapped_key FROM gantry_mirror m
        WHERE m.table_name = $1 AND m.mapped_table = $2 AND NOT m.has_dead_letter AND NOT EXISTS (
          SELECT 1 FROM gantry_parked p WHERE p.target_table = m.mapped_table AND p.target_key = m.mapped_key)
        OFFSET 0) m
      WHERE NOT EXISTS (SELECT 1 FROM \(Identifier.quoted(target.name)) t WHERE \(condition))
      LIMIT 1
      """, [.text(table), .text(target.name)]
    ).count > 0
  }
}
