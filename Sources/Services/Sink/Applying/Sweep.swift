internal import PostgreSQL

/// Places parked rows that wait for nothing: their parent came by hand or while another waiting row was refused, or their
/// foreign key was dropped.
///
/// A row that PostgreSQL refuses stays parked and gets a dead letter. From then on the letter retries it, and sweeps go on
/// with other rows.
struct Sweep {
  /// For each table in one sweep.
  static let rowsMax: Int = 500

  let schema: TargetSchema
  let connection: Connection

  /// Returns how many rows were placed, and why PostgreSQL refused one.
  func run() throws -> (found: Int, refusal: PostgresError?) {
    var found: Int = 0
    var refusal: PostgresError?
    try connection.query(ParkedLetters.deleteOutdated)
    try connection.query(
      """
      DELETE FROM gantry_pinned_bases WHERE pinned_at < now() - interval '\(Maintenance.tombstoneDays) days'
        AND to_regclass(quote_ident(target_table)) IS NULL
      """)
    for table in schema.matchOrder.sorted() {
      try forgetPins(schema.tables[table])
      try forgetKeptValues(schema.tables[table])
      let rows: ResultRows = try ready(schema.tables[table])
      for row in 0..<rows.count {
        let id: [UInt8] = rows.binary(row, 0)!
        do {
          found += try place(id)
        } catch let error as PostgresError where error.isAboutData || error.isSerializationFailure {
          refusal = error
          guard error.isAboutData, let source: String = schema.fence?.table else { continue }
          _ = try connection.pipeline([ParkedLetters.insert(id, parkedAt: rows.text(row, 1)!, table: source, error)])
        }
      }
    }
    return (found, refusal)
  }

  /// Deletes the pins of rows that have had no item for long.
  private func forgetPins(_ table: TargetSchema.Table) throws {
    let key = table.rule.columns[table.rule.key]
    try connection.query(
      """
      DELETE FROM gantry_pinned_bases p WHERE pinned_at < now() - interval '\(Maintenance.tombstoneDays) days'
        AND \(Self.nothingIsDue) AND \(ShardTable.havePassed("p.pinned_at + interval '1 day'", table: "$2"))
        AND NOT EXISTS (SELECT FROM gantry_mirror m WHERE \(RowDigest.owns("m", "p")))
        AND CASE WHEN target_table = $1 THEN NOT EXISTS (
          SELECT FROM \(Identifier.quoted(table.name)) t WHERE t.\(Identifier.quoted(key.name)) = p.target_key\(key.type.cast)) END
      """, [.text(table.name), .optional(schema.fence?.table)])
  }

  /// Deletes kept values whose row no longer waits.
  private func forgetKeptValues(_ table: TargetSchema.Table) throws {
    try connection.query(
      """
      DELETE FROM gantry_kept_values k WHERE target_table = $1 AND \(Self.nothingIsDue)
        AND NOT EXISTS (SELECT FROM gantry_parked p WHERE p.id = k.id)
        AND NOT EXISTS (SELECT FROM gantry_pinned_bases p WHERE p.id = \(RowDigest.sql("k.target_table", "k.target_key")))
      """, [.text(table.name)])
  }

  /// A load or a dead letter may still bring back a row of the table `$1`.
  private static let nothingIsDue = """
    NOT EXISTS (SELECT FROM gantry_dead_letters WHERE target_table = $1 AND target_key IS NULL)
    AND NOT EXISTS (SELECT FROM gantry_tables WHERE loaded_at IS NULL)
    """

  /// The id and the time of parking of rows without a letter that no foreign key holds back.
  private func ready(_ table: TargetSchema.Table) throws -> ResultRows {
    let cases: [String] = table.foreignKeys.map { foreignKey in
      let parent: TargetSchema.Table = schema.tables[foreignKey.parent]
      let key: ColumnRule = parent.rule.columns[parent.rule.key]
      let column: String = Identifier.literal(table.rule.columns[foreignKey.column].name)
      return """
        WHEN w.waiting_table = \(Identifier.literal(parent.name))
          AND w.waiting_key = w.row_values[array_position(w.columns, \(column))]
        THEN EXISTS (SELECT 1 FROM \(Identifier.quoted(parent.name)) p
          WHERE p.\(Identifier.quoted(key.name)) = w.waiting_key\(key.type.cast))
        """
    }
    return try connection.query(
      """
      SELECT w.id, w.parked_at FROM gantry_parked w
      WHERE CASE WHEN w.target_table <> $1 THEN false \(cases.joined(separator: " ")) ELSE true END
        AND NOT EXISTS (SELECT 1 FROM gantry_dead_letters d WHERE d.id = w.id) LIMIT \(Self.rowsMax)
      """, [.text(table.name)])
  }

  /// Returns how many rows came: the parked row, and those that waited for it. Throws if the row itself is refused.
  func place(_ id: [UInt8]) throws -> Int {
    do {
      return try place(id, unparks: true)
    } catch let error as PostgresError where error.isAboutData {
      return try place(id, unparks: false)
    }
  }

  private func place(_ id: [UInt8], unparks: Bool) throws -> Int {
    try connection.transaction {
      try schema.fence?.hold(on: connection)
      let plan: RelationalPlan = try RelationalPlan.underLocks(schema, connection) { state in
        // Somebody may have changed or placed it meanwhile.
        let current: [MappedRow] = ParkedRows.rows(
          try connection.query(ParkedRows.select + " WHERE id = $1 FOR UPDATE", [.bytes(id)]), schema)
        return try RelationalPlan(schema, rows: current, removals: [], unparks: unparks, state: state)
      }
      _ = try connection.pipeline(plan.statements(RowChanges(schema, connection)) + [LetterStatements.delete([id])])
      return plan.upserts.reduce(0) { $0 + $1.count }
    }
  }
}
