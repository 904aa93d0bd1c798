internal import Cache
internal import Items
internal import PostgreSQL
internal import Sink
internal import Synchronization

/// The search's reads of PostgreSQL. Attributes without a column come from the row's item in `gantry_mirror`.
final class PatientRows: Sendable {
  private let session: Session
  private let table: String
  private let queue = Mutex((length: 0, movedAt: ContinuousClock.now))

  init(_ target: PostgresTarget, table: String) {
    (session, self.table) = (Session(target, connectionsMax: BoardLimits.searchConnectionsMax), table)
  }

  /// The ids of the patients who match, and one more than is shown.
  func matches(_ text: String) async throws -> CacheValue {
    let found = try await read(Self.matching, text)
    return CacheValue(.array(found.rows), tags: nil, source: found.server)
  }

  func patients(_ ids: [String]) async throws -> [String: CacheValue] {
    let found = try await read(Self.describing, JSONValue.array(ids.map { .text($0) }).compact)
    var patients: [String: CacheValue] = [:]
    for row in found.rows {
      let (id, orders) = (row["id"]?.text ?? "", row["orders"]?.elements ?? [])
      let tags = ([id] + orders.compactMap { $0["orderId"]?.text }).map { RowNews.tag(Array($0.utf8)) }
      let patient = row.setting([
        "orders": .array(Array(orders.prefix(BoardLimits.foundOrdersMax))),
        "moreOrders": .bool(orders.count > BoardLimits.foundOrdersMax),
      ])
      patients[id] = CacheValue(patient, tags: tags, source: found.server)
    }
    return patients
  }

  private func read(_ query: String, _ parameter: String) async throws -> (rows: [JSONValue], server: String) {
    let sql = "SELECT to_json(ARRAY(\(query))), \(RowNewsListener.serverName) FROM gantry_tables WHERE table_name = $2"
    return try await queued { [table] connection in
      connection.answerTimeoutMs = BoardLimits.searchTimeoutMs + 1_000
      if !connection.isPooled { try connection.query("SET statement_timeout = \(BoardLimits.searchTimeoutMs)") }
      let rows = try connection.query(sql, [.text(parameter), .text(table)])
      guard rows.count == 1 else { throw BoardError("PostgreSQL has no mirror of \(table). Start its sink.") }
      return (try JSONValue(parsing: rows.bytes(0, 0) ?? []).elements ?? [], rows.text(0, 1) ?? "")
    }
  }

  /// Refuses to wait behind reads that are stuck.
  private func queued<Value: Sendable>(_ job: @escaping @Sendable (Connection) throws -> Value) async throws -> Value {
    let patience = Duration.milliseconds(BoardLimits.searchTimeoutMs)
    let start = ContinuousClock.now
    let (length, movedAt) = queue.withLock { queue in
      queue = (queue.length + 1, queue.length == 0 ? start : queue.movedAt)
      return queue
    }
    defer { queue.withLock { $0.length -= 1 } }
    if length > BoardLimits.searchConnectionsMax, start - movedAt > patience {
      throw BoardError("PostgreSQL does not answer. Try again.")
    }
    do {
      let value = try await session.run(job)
      queue.withLock { $0.movedAt = .now }
      return value
    } catch let error as PostgresError where error.isConnectionLost && .now - start < patience {
      // The connection may have been older than a restart or failover.
      return try await session.run(job)
    }
  }
}
