internal import FHIRSearch
internal import OS
internal import PostgreSQL

/// Takes the deleted rows of one index out of PostgreSQL's files, and their values out of its statistics.
struct IndexScrub {
  private static let waitMax = Duration.seconds(45)
  private static let pause = Duration.milliseconds(100)
  private static let notAllowed = "42501"
  private static let statistics = "pg_catalog.pg_statistic"
  /// `VACUUM FULL` copies the deleted rows that one of these may still see.
  private static let olderReaders = """
    SELECT FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND (age(backend_xid) > age($1::text::xid)
      OR age(backend_xmin) > age($1::text::xid) AND coalesce(datname = current_database(), TRUE))
    UNION ALL SELECT FROM pg_replication_slots WHERE age(xmin) > age($1::text::xid)
    """

  let session: Session
  let index: IndexSchema

  /// Drops the schemas that other releases made of this log. An empty index goes too: `ANALYZE` would keep its statistics.
  func dropOutdated() async throws {
    for other in try await index.otherFormats() { try await other.drop() }
    let hasRows = try await index.inspect { _, connection in
      try SearchTables.names.allSatisfy { try connection.query("SELECT FROM \($0) LIMIT 1").count > 0 }
    }
    if hasRows == false { try await index.drop() }
  }

  /// Returns sentences on what remains. Nil if an old transaction still needs the rows.
  func rewriteFiles() async throws -> [String]? {
    let tables = IndexSchema.tableNames.map { "\(index.name).\($0)" }
    try await run("ANALYZE \(tables.joined(separator: ", "))")
    guard try await outwaitReaders() else { return nil }
    var remains: [String] = []
    for table in tables + [Self.statistics] where try await !rewrite(table) {
      remains.append("PostgreSQL's files of \(table) may keep deleted rows. Let its owner run VACUUM FULL on it.")
    }
    do { try await run("CHECKPOINT") } catch let error as PostgresError where error.sqlState == Self.notAllowed {
      remains.append("PostgreSQL's log keeps rows of the FHIR index at least until its next checkpoint.")
    }
    return remains
  }

  private func outwaitReaders() async throws -> Bool {
    let deadline = ContinuousClock.now + Self.waitMax
    let now = try await session.run { try $0.query("SELECT txid_current() % 4294967296").text(0, 0) ?? "" }
    while try await session.run({ try $0.query(Self.olderReaders, [.text(now)]).count > 0 }) {
      guard .now < deadline else { return false }
      try await TaskTimer.sleep(for: Self.pause)
    }
    return true
  }

  /// False if we may not. PostgreSQL only warns then.
  private func rewrite(_ table: String) async throws -> Bool {
    func file() async throws -> String? {
      try await session.run {
        try $0.query("SELECT pg_relation_filenode($1::text::regclass)", [.text(table)]).text(0, 0)
      }
    }
    let old = try await file()
    try await run("VACUUM FULL \(table)")
    return try await file() != old
  }

  /// It may take as long as the index is large.
  private func run(_ sql: String) async throws {
    try await session.run { connection in
      connection.answerTimeoutMs = nil
      try connection.script(sql)
    }
  }
}
