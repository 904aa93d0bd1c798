internal import FHIRKit
internal import FHIRModel
internal import PostgreSQL

/// Runs the statements of one search, within the caller's transaction.
struct SearchSession {
  /// The first rows of a source.
  struct Probe {
    let count: Int
    let lastSerial: Int
    /// Selects each of their serials once.
    let serials: SQL
  }

  /// Each statement is written for one index. Statistics, which lag behind a load, must not lead away from it.
  private static let opening = """
    SELECT (SELECT max(number) FROM versions), set_config('enable_seqscan', 'off', true),
      set_config('enable_bitmapscan', 'off', true), set_config('max_parallel_workers_per_gather', '0', true)
    """

  private let connection: Connection
  private let deadline = ContinuousClock.now + .seconds(FHIRLimits.querySecondsMax)
  let versionCount: Int

  init(_ connection: Connection) throws {
    (self.connection, versionCount) = (connection, try connection.query(Self.opening).integer(0, 0) ?? 0)
  }

  func rows(_ sql: SQL) throws -> ResultRows {
    let statement = sql.statement
    guard .now < deadline, statement.parameters.count <= UInt16.max else {
      throw FHIRRefusal.tooCostly("The search is too large, or took over \(FHIRLimits.querySecondsMax) s. Narrow it.")
    }
    return try connection.query(statement.sql, statement.parameters)
  }

  /// The serials are only kept if they stay under the limit.
  func probe(_ source: SQL, limit: Int) throws -> Probe {
    let found = try rows(
      """
      SELECT count(*), max(serial), CASE WHEN count(*) < \(limit) THEN array_agg(DISTINCT serial) END
      FROM (SELECT serial FROM (\(source)) source LIMIT \(limit)) first_rows
      """)
    return Probe(
      count: found.integer(0, 0) ?? 0, lastSerial: found.integer(0, 1) ?? 0,
      serials: "SELECT unnest(\(text: found.text(0, 2) ?? "{}")::bigint[]) AS serial")
  }

  /// Those of the types that have resources.
  func present(_ types: [String]) throws -> [String] {
    if types.count == 1 { return types }
    let found = try rows(
      "SELECT name FROM unnest(\(texts: types)) name WHERE EXISTS (SELECT FROM resources WHERE type = name OFFSET 0)")
    return (0..<found.count).compactMap { found.text($0, 0) }
  }
}
