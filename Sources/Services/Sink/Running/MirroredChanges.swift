public import PostgreSQL

/// How much of a stream the mirrors of a server have.
public enum MirroredChanges {
  /// Records that were applied, of all tables. A standby may be asked, too.
  public static func count(_ target: PostgresTarget) async throws -> Int {
    try await target.read { connection in
      guard !(try connection.query("SELECT to_regclass('gantry_shards')").isNull(0, 0)) else { return 0 }
      return try connection.query("SELECT COALESCE(sum(records), 0)::bigint FROM gantry_shards").integer(0, 0) ?? 0
    }
  }
}
