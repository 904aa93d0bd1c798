public import PostgreSQL
internal import Streams

/// Lets a table be loaded again while changes go on, and takes rows away that no item has.
public struct MirrorReload: Sendable {
  /// Whether a sink runs that will load it; and how many rows were removed.
  public struct Report: Sendable, Equatable {
    public var hasSink: Bool
    public var removed: Int
  }

  static let rowsMax = 500

  /// - Parameters:
  ///   - removesStrangers: whether rows of the mapping's tables go that no item has.
  ///   - overwritesEdits: whether mapped columns lose what was written by SQL.
  public static func run(
    _ target: PostgresTarget, table: String, removesStrangers: Bool, overwritesEdits: Bool = false
  ) async throws -> Report {
    let session = Session(target)
    defer { session.end() }
    return try await session.run { connection in
      guard let shape = try knownShape(table, connection) else {
        throw SinkError("this database mirrors no table named \(table)")
      }
      let removed = removesStrangers ? try removeStrangers(shape, connection) : 0
      let forgetting =
        overwritesEdits ? [TableProgress.lock(table, isExclusive: true), PinnedBase.forgetAll(of: table)] : []
      let start: [Statement] = [.begin] + forgetting
      let answers = try connection.pipeline(
        start + TableProgress.reload(table) + [
          Statement(
            """
            SELECT EXISTS (SELECT 1 FROM gantry_sinks WHERE table_name = $1
              AND seen_at > clock_timestamp() - interval '\(ShardLease.durationMs) milliseconds')
            """, [.text(table)]),
          .commit,
        ])
      return Report(hasSink: answers[answers.count - 2].flag(0, 0), removed: removed)
    }
  }

  private static func knownShape(_ table: String, _ connection: Connection) throws -> TableShape? {
    guard try Migrator(connection: connection).migrateUsed() else { return nil }
    return try TableProgress.shape(table, on: connection)
  }

  /// Returns whether the table is loaded.
  public static func wait(_ target: PostgresTarget, table: String, timeoutMs: Int) async throws -> Bool {
    try await MirrorWait.run(target, table: table, timeoutMs: timeoutMs, isLoadEnough: true)
  }

  /// As if their items were deleted now: what refers to them waits for them from then on.
  private static func removeStrangers(_ shape: TableShape, _ connection: Connection) throws -> Int {
    let mapping = try TableProgress.mapping(of: shape.name, on: connection)
    let schema = try SchemaWatch(connection: connection, mapping: mapping, table: shape.name).read()
    let comparison = MirrorComparison(connection: connection, shape: shape, schema: schema, residency: .none)
    let applier = Applier(shape: shape, schema: schema)
    var removed = 0
    // Children first: none has to be set aside.
    for index in schema.matchOrder.sorted(by: >) {
      while true {
        let keys = try comparison.strangers(index, limit: rowsMax)
        if keys.isEmpty { break }
        let place = BatchPlace.removing(keys.map { RowName(table: index, key: $0) }, of: shape.name)
        let outcome = try applier.retry(nil, from: place, on: connection)
        guard outcome.rows[index] > 0 else { break }
        removed += keys.count
      }
    }
    return removed
  }
}
