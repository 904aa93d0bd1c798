internal import OS
package import PostgreSQL

/// Takes the mirror's deleted rows out of PostgreSQL's files, and their values out of its statistics. Its calls block.
package struct MirrorVacuum {
  private static let pauseMs: UInt32 = 100
  /// Everybody who needs the table waits behind the request for its lock.
  private static let lockWait = "3s"
  private static let busyStates = ["55P03", "40P01"]
  private static let notAllowed = "42501"
  private static let cancelled = "57014"
  /// The sink's own tables, and those that it fills.
  private static let tables = """
    SELECT c.oid::regclass FROM pg_class c WHERE relkind IN ('r', 'p') AND pg_table_is_visible(c.oid) AND (
      relname LIKE 'gantry\\_%' OR relname IN (SELECT mapped_table FROM gantry_mirror) OR relname IN (
        'patient', 'radiology_order', 'radiology_report', 'imaging_study', 'imaging_match', 'imaging_dose',
        'imaging_contrast'))
    """

  private let connection: Connection
  private let waitSeconds: Int

  package init(on connection: Connection, waitSeconds: Int) {
    self.connection = connection
    self.waitSeconds = waitSeconds
  }

  /// Writes the tables anew, one at a time.
  ///
  /// - Returns: the tables that may still have old values, and the position of the log that standbys must reach.
  package func run() throws -> (skipped: [String], position: String) {
    // A pooler would pass a session's settings on to its other clients.
    if !connection.isPooled { try connection.script(Self.limits(for: "SESSION")) }
    let found = try connection.query(Self.tables)
    let names = (0..<found.count).compactMap { found.text($0, 0) }
    // Statistics hold samples of the values.
    for name in names { try whenFree { try limited("ANALYZE \(name)") } }
    var skipped = try dropStatisticsOfEmptyTables(among: names)
    let files = try TableRewrite(on: connection)
    try waiting(for: "an open transaction, or a standby's query") { try !files.mustWait(on: connection) }
    for name in names + ["pg_statistic"] {
      try whenFree { if try !rewrite(name, files) { skipped.append(name) } }
    }
    return (skipped, try connection.query("SELECT pg_current_wal_flush_lsn()").text(0, 0) ?? "0/0")
  }

  /// True for a primary.
  package static func hasReplayed(_ position: String, on connection: Connection) throws -> Bool {
    try connection.query(
      "SELECT NOT pg_is_in_recovery() OR pg_last_wal_replay_lsn() >= $1::pg_lsn", [.text(position)]
    ).flag(0, 0)
  }

  /// `ANALYZE` keeps the statistics of an empty table. Giving a column its own type again drops them.
  ///
  /// - Returns: the tables for which PostgreSQL has refused that.
  private func dropStatisticsOfEmptyTables(among names: [String]) throws -> [String] {
    let columns = try connection.query(
      """
      SELECT c.oid::regclass, quote_ident(a.attname), format_type(atttypid, atttypmod)
      FROM pg_stats s JOIN pg_class c ON c.oid = to_regclass(format('%I.%I', schemaname, tablename))
        JOIN pg_attribute a ON attrelid = c.oid AND a.attname = s.attname
      WHERE reltuples = 0 AND c.oid::regclass::text = ANY($1) AND attgenerated = ''
        AND coalesce(most_common_vals::text, histogram_bounds::text, most_common_elems::text) IS NOT NULL
        AND (tablename NOT LIKE 'gantry\\_%' OR s.attname IN ('attributes', 'image', 'row_values', 'kept_row'))
      """, [.array(ArrayColumn(.text, names.map { Array($0.utf8) }))])
    var refused: Set<String> = []
    for row in 0..<columns.count {
      let words = (0..<3).map { columns.text(row, $0) ?? "" }
      do {
        try whenFree { try limited("ALTER TABLE \(words[0]) ALTER COLUMN \(words[1]) TYPE \(words[2])") }
      } catch let error as PostgresError where !error.isConnectionLost {
        refused.insert("statistics of \(words[0])")
      }
    }
    return refused.sorted()
  }

  private static func limits(for scope: String) -> String {
    "SET \(scope) statement_timeout = 0; SET \(scope) lock_timeout = '\(lockWait)'"
  }

  /// The statements of one script are one transaction.
  private func limited(_ sql: String) throws { try connection.script("\(Self.limits(for: "LOCAL")); \(sql)") }

  /// `VACUUM` cannot run in a transaction, so behind a pooler it has the role's own limits.
  private func rewrite(_ name: String, _ files: TableRewrite) throws -> Bool {
    guard connection.isPooled else { return try files.rewrite(name, on: connection) }
    do {
      // Without a limit, it would keep everybody waiting behind a long transaction. So this waits first.
      try limited("LOCK TABLE \(name)")
    } catch let error as PostgresError where error.sqlState == Self.notAllowed {
      // The owner of a database may rewrite its catalogues, but not lock them.
    }
    do {
      return try files.rewrite(name, on: connection)
    } catch let error as PostgresError where error.sqlState == Self.cancelled {
      throw SinkError(
        "VACUUM FULL \(name) was cancelled. Behind a pooler, the sink's role needs a longer statement_timeout")
    }
  }

  private func whenFree(_ work: () throws -> Void) throws {
    try waiting(for: "a lock") {
      do {
        try work()
        return true
      } catch let error as PostgresError where Self.busyStates.contains(error.sqlState) {
        return false
      }
    }
  }

  private func waiting(for obstacle: String, until isDone: () throws -> Bool) throws {
    let deadline = ContinuousClock.now + .seconds(waitSeconds)
    while try !isDone() {
      guard .now < deadline else { throw SinkError("PostgreSQL keeps deleted rows because of \(obstacle)") }
      Pause.milliseconds(Self.pauseMs)
    }
  }
}
