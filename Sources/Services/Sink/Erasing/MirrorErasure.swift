package import PostgreSQL

/// Takes a patient out of a mirror. The sink deletes the items' rows; this deletes what the sink keeps beyond them.
///
/// The ledger stays. So do the rows that it or a user's table refers to, but only with their keys. `gantry_erased_rows` lists
/// the patient's rows in between, because nothing tells whose they were once their items are gone. All calls block.
package struct MirrorErasure: Sendable {
  private static let ledger = "billing_ledger"
  /// Parents first.
  private static let billedTables = ["patient", "radiology_order", ledger]
  private static let setAside = [
    "gantry_pinned_bases", "gantry_kept_values", "gantry_parked", "gantry_rivals", "gantry_dead_letters",
    "gantry_former_rows",
  ]

  private let table: String
  private let patient: String
  /// The ids of the patient, and of all that were merged into it.
  package var charts: [String] = []
  package var studies: [String] = []
  /// All their items go.
  package var partitions: [String] = []
  /// Further items, each as its partition key, a space and its sort key.
  package var items: [String] = []

  package init(of patient: String, in table: String) {
    self.patient = patient
    self.table = table
  }

  /// `statuses` counts the rows of the ledger's audit.
  package func count(on connection: Connection) throws -> (items: Int, bills: Int, statuses: Int) {
    func count(_ name: String, where condition: String) throws -> Int {
      guard try exists(name, connection) else { return 0 }
      return try query("SELECT count(*) FROM \(name) t, given g WHERE \(condition)", connection).integer(0, 0) ?? 0
    }
    let isBilled = "t.patient_id::text = ANY(charts)"
    return (
      try count("gantry_mirror", where: Self.isOwn("t")), try count(Self.ledger, where: isBilled),
      try count(AuditTable.name, where: isBilled)
    )
  }

  /// Takes the ledger's rows and their parents from their items, so that they outlast them. The sink must have caught up.
  package func keepLedger(on connection: Connection) throws {
    try connection.transaction {
      try prepare(connection)
      try note("SELECT mapped_table, mapped_key FROM gantry_mirror m WHERE \(Self.isOwn("m"))", connection)
      guard try hasLedger(connection) else { return }
      try keep(
        Self.ledger, key: "transaction_id",
        where: """
          t.patient_id::text = ANY(charts) OR t.transaction_id::text IN (
            SELECT target_key FROM gantry_erased_rows e WHERE e.patient = g.patient AND target_table = 'billing_ledger')
          """, connection)
      // Another patient's bill may refer to an order that has moved here.
      try keep(
        "radiology_order", key: "order_id",
        where:
          "t.patient_id::text = ANY(charts) AND EXISTS (SELECT FROM billing_ledger l WHERE l.order_id = t.order_id)",
        connection)
      try keep(
        "patient", key: "patient_id",
        where: """
          t.patient_id::text = ANY(charts) AND (EXISTS (SELECT FROM billing_ledger l WHERE l.patient_id = t.patient_id)
            OR EXISTS (SELECT FROM billing_ledger JOIN radiology_order o USING (order_id) WHERE o.patient_id = t.patient_id))
          """, connection)
    }
  }

  /// The sink must have applied the deletion of all items.
  package func purge(on connection: Connection) throws {
    try connection.transaction {
      try prepare(connection)
      let left = try query(
        "SELECT FROM gantry_mirror m, given g WHERE \(Self.isOwn("m")) AND substr(pk, 9) = ANY(charts)", connection)
      guard left.count == 0 else { throw SinkError("the mirror still has items of the patient") }
      if try hasLedger(connection) { try restoreLedger(connection) }
      try noteRowsWithoutItem(connection)
      try query(
        """
        DELETE FROM gantry_erased_rows e USING given g WHERE e.patient = g.patient
          AND EXISTS (SELECT FROM gantry_mirror m WHERE \(RowDigest.owns("m", "e")))
        """, connection)
      let tables = try query("SELECT DISTINCT target_table FROM gantry_erased_rows NATURAL JOIN given", connection)
      for name in (0..<tables.count).compactMap({ tables.text($0, 0) }) where name != Self.ledger {
        try blankRows(of: name, connection)
      }
      try deleteCopies(connection)
      // A new patient with the same number may wait for its row.
      try connection.query(
        "UPDATE gantry_dead_letters SET retry_at = now() WHERE sql_state = '23505' AND retry_at > now()")
      _ = try connection.pipeline([RowNews.everything])
    }
  }

  private static func isOwn(_ item: String) -> String {
    "\(item).table_name = g.source AND (\(item).pk = ANY(g.partitions) OR \(item).pk || ' ' || \(item).sk = ANY(g.items))"
  }

  /// The statement finds all parameters in the one row of `given`.
  @discardableResult private func query(_ sql: String, _ connection: Connection) throws -> ResultRows {
    let lists = [charts, studies, partitions, items].map {
      Parameter.array(ArrayColumn(.text, $0.map { Array($0.utf8) }))
    }
    return try connection.query(
      """
      WITH given AS (SELECT $1::text AS patient, $2::text AS source, $3::text[] AS charts, $4::text[] AS studies,
        $5::text[] AS partitions, $6::text[] AS items)
      \(sql)
      """, [.text(patient), .text(table)] + lists)
  }

  private func exists(_ name: String, _ connection: Connection) throws -> Bool {
    try !connection.query("SELECT to_regclass($1)", [.text(Identifier.quoted(name))]).isNull(0, 0)
  }

  private func hasLedger(_ connection: Connection) throws -> Bool {
    try Self.billedTables.allSatisfy { try exists($0, connection) }
  }

  private func prepare(_ connection: Connection) throws {
    // Two first erasures would both create the table.
    if try !exists("gantry_erased_rows", connection) {
      try connection.query("SELECT pg_advisory_xact_lock(hashtext('gantry_erased_rows'))")
    }
    try connection.script(
      """
      SET LOCAL statement_timeout = 0;
      CREATE TABLE IF NOT EXISTS gantry_erased_rows (
        patient text, target_table text, target_key text, kept_row jsonb, PRIMARY KEY (patient, target_table, target_key))
      """)
  }

  /// - Parameter rows: a query for names of tables and keys. It may use the columns of `given`.
  private func note(_ rows: String, _ connection: Connection) throws {
    try query(
      """
      INSERT INTO gantry_erased_rows SELECT g.patient, r.name, r.key FROM given g, LATERAL (\(rows)) r(name, key)
      WHERE r.key IS NOT NULL ON CONFLICT DO NOTHING
      """, connection)
  }

  private func keep(_ name: String, key: String, where condition: String, _ connection: Connection) throws {
    try query(
      """
      , kept AS (
        INSERT INTO gantry_erased_rows SELECT g.patient, '\(name)', t.\(key)::text, to_jsonb(t) FROM \(name) t, given g
        WHERE \(condition) ON CONFLICT (patient, target_table, target_key) DO UPDATE SET kept_row = EXCLUDED.kept_row
        RETURNING target_table, target_key)
      UPDATE gantry_mirror m SET mapped_table = NULL, mapped_key = NULL FROM kept k, given g
      WHERE \(RowDigest.owns("m", "k")) AND \(Self.isOwn("m"))
      """, connection)
  }

  /// A load may have given the rows back to their items just before those went.
  private func restoreLedger(_ connection: Connection) throws {
    for name in Self.billedTables {
      guard let shape = try BlankedTable(name, on: connection) else { continue }
      try query(
        """
        INSERT INTO \(name) (\(shape.columns)) OVERRIDING SYSTEM VALUE SELECT \(shape.columns) FROM (
          SELECT (jsonb_populate_record(NULL::\(name), kept_row)).* FROM gantry_erased_rows e NATURAL JOIN given
          WHERE target_table = '\(name)' AND kept_row IS NOT NULL
            AND NOT EXISTS (SELECT FROM \(name) t WHERE t.\(shape.key)::text = e.target_key)) lost
        """, connection)
    }
  }

  /// Users insert such rows, and restores and earlier deletions leave them.
  private func noteRowsWithoutItem(_ connection: Connection) throws {
    try note("SELECT target_table, target_key FROM gantry_dead_letters d WHERE \(Self.isOwn("d"))", connection)
    try note("SELECT 'patient', unnest(g.charts)", connection)
    if try hasLedger(connection) {
      let orders = "radiology_order o WHERE o.patient_id::text = ANY(g.charts)"
      try note("SELECT 'radiology_order', order_id::text FROM \(orders)", connection)
      if try exists("radiology_report", connection) {
        try note(
          "SELECT 'radiology_report', report_id::text FROM radiology_report r, \(orders) AND r.order_id = o.order_id",
          connection)
      }
    }
    try note(
      """
      SELECT target_table, target_key FROM gantry_pinned_bases
      WHERE row_values->>'patient_id' = ANY(g.charts) OR row_values->>'study_id' = ANY(g.studies)
        OR target_key = ANY(g.studies) OR row_values->>'order_id' IN (
          SELECT e.target_key FROM gantry_erased_rows e WHERE e.patient = g.patient AND e.target_table = 'radiology_order')
      """, connection)
  }

  /// Deleting them could set off an `ON DELETE` action.
  private func blankRows(of name: String, _ connection: Connection) throws {
    guard let shape = try BlankedTable(name, on: connection), !shape.assignments.isEmpty else { return }
    try query(
      """
      UPDATE \(Identifier.quoted(name)) t SET \(shape.assignments) FROM gantry_erased_rows e NATURAL JOIN given
      WHERE e.target_table = \(Identifier.literal(name)) AND t.\(shape.key)::text = e.target_key
      """, connection)
  }

  private func deleteCopies(_ connection: Connection) throws {
    for name in Self.setAside where try exists(name, connection) {
      try query(
        """
        DELETE FROM \(name) t USING gantry_erased_rows e NATURAL JOIN given
        WHERE t.target_table = e.target_table AND t.target_key = e.target_key
        """, connection)
    }
    for sql in [
      "DELETE FROM gantry_dead_letters d USING given g WHERE \(Self.isOwn("d"))",
      """
      DELETE FROM gantry_former_items f USING given g WHERE \(Self.isOwn("f")) OR f.table_name = g.source
        AND (attributes->>'studyId' = ANY(studies) OR attributes->>'leadsTo' = ANY(charts) AND sk <> 'STUDY')
      """,
      "DELETE FROM gantry_erased_rows e USING given g WHERE e.patient = g.patient",
    ] { try query(sql, connection) }
  }
}
