package import Client
internal import Items
public import PostgreSQL
internal import Streams

/// Which table of the API a mirrored name stands for.
public enum TableBinding {
  /// Lets the next sink bind the name to the table that it finds. Running sinks of another table end within seconds of
  /// that. Throws where the database mirrors no table of the name.
  ///
  /// - Parameter asOfMs: the new table has all that was written to the old one before this time.
  public static func release(_ table: String, _ target: PostgresTarget, asOfMs: Int = 0, allowsEmpty: Bool = false)
    async throws
  {
    let session = Session(target)
    defer { session.end() }
    let isKnown = try await session.run { connection in
      guard try Migrator(connection: connection).migrateUsed() else { return false }
      return try connection.query(
        """
        UPDATE gantry_tables SET identity = NULL, rebound_generation = NULL, rebound_allows_empty = $3,
          rebound_as_of = least(rebound_as_of, to_timestamp($2 / 1000.0))
        WHERE table_name = $1
        """, [.text(table), .integer(asOfMs), .text(String(allowsEmpty))]
      ).affected == 1
    }
    guard isKnown else { throw SinkError("this database mirrors no table named \(table)") }
  }

  /// Whether the name is bound to a table with one of these values of `TableId`.
  package static func isBound(_ table: String, toOneOf ids: [String], _ target: PostgresTarget) async throws -> Bool {
    let bound = "gantry_tables WHERE table_name = $1 AND strpos(identity, $2) > 0"
    return try await target.read { connection in
      try ids.contains { try connection.rowCount(bound, [.text(table), .text($0)]) > 0 }
    }
  }

  /// How many items of former tables are kept in `gantry_former_items`.
  package static func formerItems(_ table: String, _ target: PostgresTarget) async throws -> Int {
    try await target.read { try $0.rowCount("gantry_former_items WHERE table_name = $1", [.text(table)]) }
  }

  /// Whether a load of the endpoint's table would leave a filled mirror without items, or without rows.
  package static func wouldEmpty(_ table: String, _ target: PostgresTarget, endpoint: String, region: String)
    async throws -> Bool
  {
    let session = Session(target)
    defer { session.end() }
    return try await HTTPStreams.during(endpoint: endpoint, region: region) { api in
      try await wouldEmpty(api.describe(table: table).shape, api, session)
    }
  }

  package static func wouldEmpty(_ table: String, _ target: PostgresTarget, client: DynamoClient) async throws -> Bool {
    let session = Session(target)
    defer { session.end() }
    let api = HTTPStreams(client: client)
    return try await wouldEmpty(api.describe(table: table).shape, api, session)
  }

  /// A service may write its own items into a new table at once. So only mapped items count, if the mirror has any.
  private static func wouldEmpty(_ shape: TableShape, _ api: any StreamsAPI, _ session: Session) async throws -> Bool {
    let rules = try await session.run { connection -> [TableRule]? in
      let items = "SELECT FROM gantry_mirror WHERE table_name = $1"
      let found = try connection.query(
        "SELECT EXISTS (\(items)), EXISTS (\(items) AND mapped_key IS NOT NULL)", [.text(shape.name)])
      guard found.flag(0, 0) else { return nil }
      return found.flag(0, 1) ? try TableProgress.mapping(of: shape.name, on: connection).tables : []
    }
    guard let rules else { return false }
    var key: [UInt8]?
    repeat {
      let page = try await api.scan(shape.name, segment: 0, of: 1, after: key, limit: LoadScan.pageItemsMax)
      for item in page.items where rules.isEmpty || rules.contains(where: { $0.parts(item, of: shape) != nil }) {
        return false
      }
      key = page.nextKey
    } while key != nil
    return true
  }

  /// After a release, starts the new table's generation and its load. A sink calls it before it reads that table's stream.
  ///
  /// - Parameter isFormerRead: whether the streams of the former table are read to their end.
  static func takeOver(_ table: String, stream: String, isFormerRead: Bool, _ api: any StreamsAPI, _ session: Session)
    async throws
  {
    let isDue = "table_name = $1 AND rebound_as_of IS NOT NULL AND rebound_generation IS NULL"
    let allowsEmpty = try await session.run { connection -> Bool? in
      let due = try connection.query("SELECT rebound_allows_empty FROM gantry_tables WHERE \(isDue)", [.text(table)])
      return due.count == 0 ? nil : due.flag(0, 0)
    }
    guard let allowsEmpty else { return }
    let facts = try await api.describe(table: table)
    if !allowsEmpty, try await wouldEmpty(facts.shape, api, session) {
      throw SinkError(
        "the new table \(table) is empty, and would empty its mirror. Restore or fill the table and start again. "
          + "To go on anyway, run: gantry sink rebind --table \(table) --postgres URL --allow-empty", cause: .otherTable
      )
    }
    guard isFormerRead, facts.stream == stream else { return }
    try await session.run { connection in
      try connection.transaction {
        _ = try connection.pipeline([TableProgress.lock(table, isExclusive: true)])
        try TableProgress.bind(facts, on: connection)
        let start = "UPDATE gantry_tables SET generation = generation + 1, rebound_generation = generation + 1"
        guard try connection.query("\(start) WHERE \(isDue)", [.text(table)]).affected == 1 else { return }
        // A retry would pass an item of the former table off as one of the new table.
        let letters = """
          DELETE FROM gantry_dead_letters d USING gantry_mirror m
          WHERE d.table_name = $1 AND d.image IS NOT NULL AND m.id = d.id AND m.sequence_number = d.sequence_number
          """
        _ = try connection.pipeline(TableProgress.reload(table) + [Statement(letters, [.text(table)])])
      }
    }
  }
}
