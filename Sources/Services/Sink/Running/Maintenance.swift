internal import PostgreSQL

/// What has to be looked after now and then, by whichever sink comes first.
struct Maintenance {
  static let lock = 1_734_438_518
  /// Longer than any stream keeps records: no older record can come after that.
  static let tombstoneDays = 8

  /// Letters that are tried again at a time.
  static let lettersMax = 100

  let connection: Connection
  let schema: TargetSchema

  /// As ``Sweep/run()``; does nothing where another sink is at it. Two that sweep at once do no harm.
  func run() throws -> (found: Int, refusal: PostgresError?) {
    guard try connection.transaction({ try forgetTombstones() }) else { return (0, nil) }
    return try Sweep(schema: schema, connection: connection).run()
  }

  /// Returns whether no other sink is at it.
  private func forgetTombstones() throws -> Bool {
    guard try connection.query("SELECT pg_try_advisory_xact_lock(\(Self.lock))").flag(0, 0) else { return false }
    // Two clocks have to say so: PostgreSQL's, and that of the stream, by its newest record.
    try connection.query(
      """
      DELETE FROM gantry_tombstones t WHERE t.deleted_at < clock_timestamp() - interval '\(Self.tombstoneDays) days'
        AND t.deleted_at < (SELECT max(s.changed_at) FROM gantry_shards s WHERE s.table_name = t.table_name)
          - interval '\(Self.tombstoneDays) days'
        AND NOT EXISTS (SELECT 1 FROM gantry_loads l WHERE l.table_name = t.table_name AND l.state <> 'done')
      """)
    return true
  }
}
