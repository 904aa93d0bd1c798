internal import Cache
internal import HTTPServer
internal import Items
package import Logging
internal import PostgreSQL
package import Telemetry

/// Finds earlier patients and their orders in the mirror, through the cache.
package struct BoardSearch: Sendable {
  package let upkeep: CacheUpkeep
  private let rows: PatientRows
  private let searches: ReadThrough
  private let lookups: ReadThrough

  /// Nil for a board without PostgreSQL.
  package init?(_ settings: BoardSettings, registry: inout MetricRegistry, logger: Logger) throws {
    try settings.checkCache()
    guard let target = try settings.postgres.map({ try PostgresTarget($0).named("gantry-board") }) else { return nil }
    if let warning = target.warning { logger.warning("\(warning)") }
    let address = settings.redis.flatMap { RedisAddress($0, passwordFile: settings.redisPasswordFile) }
    let redis = address.map { RedisCacheStore($0, registry: &registry) }
    let store: any CacheStore = redis ?? MemoryCacheStore()
    let (ledger, seconds) = (CacheLedger(), settings.cacheSeconds)
    upkeep = CacheUpkeep(target, ledger: ledger, store: store, logger: logger)
    rows = PatientRows(target, table: settings.table)
    searches = ReadThrough("searches", store: store, ledger: ledger, seconds: seconds, registry: &registry)
    lookups = ReadThrough("lookups", store: store, ledger: ledger, seconds: seconds, registry: &registry)
  }

  func search(_ body: JSONValue) async -> HTTPAnswer {
    let words = body["text"]?.text?.split(whereSeparator: \.isWhitespace)
    return await answer("text", words?.joined(separator: " ")) { text in
      let found = try await searches.values([text]) { _ in [text: try await rows.matches(text)] }
      let ids = found.first?.value.elements?.compactMap(\.text) ?? []
      let shown = try await patients(Array(ids.prefix(BoardLimits.foundPatientsMax)))
      return .members(["patients": .array(shown), "more": .bool(ids.count > BoardLimits.foundPatientsMax)])
    }
  }

  func patient(_ body: JSONValue) async -> HTTPAnswer {
    await answer("id", body["id"]?.text) { try await patients([$0]).first }
  }

  private func patients(_ ids: [String]) async throws -> [JSONValue] {
    try await lookups.values(ids, read: rows.patients).map { $0.value.setting(["cached": .bool($0.isCached)]) }
  }

  private func answer(_ name: String, _ text: String?, find: (String) async throws -> JSONValue?) async -> HTTPAnswer {
    guard let text, (1...BoardLimits.searchBytesMax).contains(text.utf8.count), !text.utf8.contains(0) else {
      return HTTPAnswer(status: 400, text: "The \(name) takes 1 to \(BoardLimits.searchBytesMax) bytes, without NUL.")
    }
    do {
      guard let found = try await find(text) else { return HTTPAnswer(status: 404, text: "There is no such patient.") }
      return HTTPAnswer(contentType: "application/json", body: found.serialized)
    } catch let error as PostgresError {
      return HTTPAnswer(status: 503, text: Self.advice(error))
    } catch {
      return HTTPAnswer(status: 503, text: "\(error)")
    }
  }

  private static func advice(_ error: PostgresError) -> String {
    if error.isConnectionLost { return "PostgreSQL does not answer. Try again." }
    return error.isAboutSchema ? "The search needs to read a mirror with the mapping ris. \(error)" : "\(error)"
  }
}
