internal import CSQLite
internal import Environment

/// One database file with the only connection that writes it.
final class StoreDatabase {
  let files: StoreFiles
  let vfs: StoreVFS
  let connection: SQLiteConnection
  private let putStatement: SQLiteStatement
  private let deleteStatement: SQLiteStatement
  private let deleteRangeStatement: SQLiteStatement
  private let metaStatement: SQLiteStatement

  init(
    _ files: StoreFiles, disk: any Disk, directory: String, _ configuration: StoreConfiguration,
    role: SQLiteConnection.Role = .writer, create: Bool
  ) throws(StoreError) {
    self.files = files
    vfs = StoreVFS(files, disk: disk, directory: directory, configuration)
    connection = try SQLiteConnection(
      vfs, role: role, cacheBytes: configuration.writerCacheBytes, logBytesKept: configuration.logBytesKept)
    if create { try connection.execute(Self.tables) }
    putStatement = try SQLiteStatement(connection, "REPLACE INTO rows(key,value) VALUES(?1,?2)")
    deleteStatement = try SQLiteStatement(connection, "DELETE FROM rows WHERE key=?1")
    deleteRangeStatement = try SQLiteStatement(
      connection, "DELETE FROM rows WHERE key IN (SELECT key FROM rows WHERE key>=?1 AND key<?2 LIMIT ?3)")
    metaStatement = try SQLiteStatement(connection, "REPLACE INTO meta(name,value) VALUES(CAST(?1 AS TEXT),?2)")
  }

  /// One table of rows, clustered by key; blobs compare bytewise. Rows of any table of the shard lie in it.
  private static let tables = """
    BEGIN IMMEDIATE;
    CREATE TABLE rows(key BLOB NOT NULL PRIMARY KEY, value BLOB NOT NULL) STRICT, WITHOUT ROWID;
    CREATE TABLE meta(name TEXT NOT NULL PRIMARY KEY, value BLOB NOT NULL) STRICT, WITHOUT ROWID;
    INSERT INTO meta VALUES('format', x'0001'), ('metadata', x''),
      ('applied', x'\(String(repeating: "00", count: 20))');
    COMMIT
    """

  /// The bytes of the pages with rows, and of those without.
  func size() throws(StoreError) -> (used: Int, free: Int) {
    let free = try count("freelist_count") * files.pageBytes
    return (try count("page_count") * files.pageBytes - free, free)
  }

  private func count(_ pragma: String) throws(StoreError) -> Int {
    let statement = try SQLiteStatement(connection, "PRAGMA \(pragma)")
    let code = statement.step()
    guard code == SQLITE_ROW else { throw connection.error(code, "count pages") }
    return statement.integer(0)
  }

  func meta(_ name: String) throws(StoreError) -> [UInt8]? {
    let statement = try SQLiteStatement(connection, "SELECT value FROM meta WHERE name='\(name)'")
    let code = statement.step()
    guard code == SQLITE_ROW else {
      if code == SQLITE_DONE { return nil }
      throw connection.error(code, "read the \(name)")
    }
    return [UInt8](copying: statement.column(0))
  }

  func setMeta(_ name: String, _ value: [UInt8]) throws(StoreError) {
    try metaStatement.run(Array(name.utf8), value, action: "flush")
  }

  /// Sets a row in the open transaction, or removes it if `value` is nil.
  func write(_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?) throws(StoreError) {
    let statement = value == nil ? deleteStatement : putStatement
    statement.bind(1, key)
    if let value { statement.bind(2, value) }
    let code = statement.step()
    statement.reset()
    if code != SQLITE_DONE { throw connection.error(code, "write a row") }
  }

  /// Returns how many rows went.
  func deleteRange(from: [UInt8], to: [UInt8], limit: Int) throws(StoreError) -> Int {
    deleteRangeStatement.bind(3, limit)
    try deleteRangeStatement.run(from, to, action: "remove rows")
    return Int(sqlite3_changes(connection.handle))
  }
}
