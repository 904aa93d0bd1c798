package import PostgreSQL

/// Receives the ``RowNews`` of every commit from its creation until its first error. Its calls block.
package struct RowNewsListener {
  /// SQL that tells servers apart. News is valid only for rows that were read from the same server.
  package static let serverName = "extract(epoch FROM pg_postmaster_start_time())::text"

  package let server: String
  private let connection: Connection

  package init(_ target: PostgresTarget, timeoutMs: Int) throws {
    connection = try Connection(target)
    connection.answerTimeoutMs = timeoutMs
    guard !connection.isPooled else { throw SinkError("a pooler loses notifications; connect to PostgreSQL directly") }
    // PostgreSQL keeps news until all have read it, so it must end a listener that has stopped.
    try connection.query(
      "SELECT set_config(name, '30s', false) FROM pg_settings WHERE name IN ('idle_session_timeout', 'tcp_user_timeout')"
    )
    try connection.query("LISTEN \(RowNews.channel)")
    let seats = try connection.query(
      """
      SELECT pg_advisory_lock(\(RowNews.seatLock), seat), \(Self.serverName) FROM (
        SELECT seat FROM generate_series(1, \(RowNews.seatsMax)) seat WHERE NOT EXISTS (
          SELECT FROM pg_locks l JOIN pg_database d ON d.oid = l.database WHERE datname = current_database()
            AND locktype = 'advisory' AND classid = \(RowNews.seatLock) AND objid = seat AND mode = 'ExclusiveLock')
        ORDER BY random() LIMIT 1) free
      """)
    guard seats.count == 1 else { throw SinkError("\(RowNews.seatsMax) other caches follow this database; stop one") }
    server = seats.text(0, 1) ?? ""
  }

  /// Returns early if news arrives.
  package func wait(ms: Int) { _ = connection.awaitSocket(ms: ms) }

  /// The tags of all commits that were acknowledged before this call. Nil if anything may have changed.
  package func tags() throws -> [Int]? {
    // The server sends pending news before it completes an answer.
    try connection.query("")
    let words = connection.takeNotifications().flatMap { $0.split(separator: " ", omittingEmptySubsequences: false) }
    let tags = words.compactMap { Int($0) }
    return tags.count == words.count ? tags : nil
  }
}
