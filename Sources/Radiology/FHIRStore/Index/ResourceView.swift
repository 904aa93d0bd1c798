internal import DocumentKit
internal import FHIRKit
package import FHIRModel
package import FHIRSearch
internal import PostgreSQL

/// Reads a datastore. It sees each write that was acknowledged before it was made, and may see later ones.
package struct ResourceView: Sendable {
  static let rebuilding = FHIRRefusal(503, "transient", "The search index is being rebuilt. Try again.")
  private static let queryCanceled = "57014"
  private static let pageBytes = 4 << 20
  private static let referrersMax = 1_000
  private static let stepVersions = 20_000

  let head: CommitLog.Head
  let index: IndexSchema
  /// Set if nobody has compared the index with the log. A read that finds them apart asks this store for another view.
  var unchecked: ResourceStore?

  /// The number of the newest version when the view was made.
  package var count: Int { head.value.mark.count }

  /// Tells this datastore's log from all others. A restore keeps it.
  package var origin: String { head.value.origin }

  /// The time of that version. Each later one has a later time.
  package var timeMs: Int { head.value.timeMs }

  /// If so, nothing that was read at that count may be written: it may be an erased patient's.
  package func hasErasure(after count: Int) -> Bool { head.value.lastErasure ?? 0 > count }

  /// The last version of each that has one. It may be a deletion.
  package func latest(_ keys: [ResourceKey]) async throws -> [ResourceVersion] {
    let numbers = """
      SELECT (SELECT max(number) FROM (SELECT number FROM versions WHERE type = k.type AND id = k.id OFFSET 0) own)
      FROM unnest($1, $2) k (type, id)
      """
    return keys.isEmpty ? [] : try await versions(numbers, [.texts(keys.map(\.type)), .texts(keys.map(\.id))])
  }

  /// - Parameter version: nil for the last one.
  package func version(_ version: Int?, of key: ResourceKey) async throws -> ResourceVersion? {
    guard let version else { return try await latest([key]).first }
    let numbers = "SELECT number FROM versions WHERE type = $1 AND id = $2 AND version = $3"
    return try await versions(numbers, [.text(key.type), .text(key.id), .integer(version)]).first
  }

  /// The numbers of versions, newest first.
  package func history(type: String?, id: String?, sinceMs: Int, before: Int, limit: Int) async throws -> [Int] {
    let sql = """
      SELECT number FROM versions WHERE ($1::text IS NULL OR type = $1) AND ($2::text IS NULL OR id = $2)
        AND number >= (SELECT number FROM versions WHERE updated_ms >= $3 ORDER BY updated_ms, number LIMIT 1)
        AND number < $4 ORDER BY number DESC LIMIT $5
      """
    let parameters = [.optional(type), .optional(id)] + [sinceMs, before, limit].map(Parameter.integer)
    return try await read { try $0.query(sql, parameters).firstColumn }
  }

  /// The resources of a type as they were at the version `asOf`, by ascending number. Only an empty page is the last.
  package func resources(ofType type: String, after: Int, asOf: Int, limit: Int) async throws -> [ResourceVersion] {
    let numbers = """
      SELECT number FROM (
        SELECT number, sum(octet_length(body)) OVER (ORDER BY number) - octet_length(body) AS bytes_before FROM versions v
        WHERE type = $1 AND number > $2 AND number <= $3 AND method <> 'DELETE' AND NOT EXISTS (
          SELECT FROM versions WHERE type = v.type AND id = v.id AND number > v.number AND number <= $3 OFFSET 0)
        ORDER BY number LIMIT $4) page
      WHERE bytes_before < \(Self.pageBytes)
      """
    return try await versions(numbers, [.text(type)] + [after, asOf, limit].map(Parameter.integer))
  }

  /// The versions of a type that came after a number, by ascending number. Deletions are among them.
  package func changes(ofType type: String, after: Int, limit: Int) async throws -> [(number: Int, key: ResourceKey)] {
    let sql = "SELECT number, id FROM versions WHERE type = $1 AND number > $2 ORDER BY number LIMIT $3"
    return try await read {
      let rows = try $0.query(sql, [.text(type), .integer(after), .integer(limit)])
      return rows.firstColumn.enumerated().map { ($1, ResourceKey(type, rows.text($0, 1) ?? "")) }
    }
  }

  /// The ids of the patients whom any version names, of the clients' resources of a type that changed after a number.
  package func patients(ofClients type: String, changedAfter start: Int) async throws -> Set<String> {
    let sql = """
      SELECT DISTINCT unnest(string_to_array(v.patients, ' ')) FROM (
          SELECT DISTINCT id FROM versions WHERE type = $1 AND number > $2 AND number <= $3 AND owner IS NULL) c,
        LATERAL (SELECT patients FROM versions WHERE id = c.id AND type = $1 OFFSET 0) v
      """
    var patients: Set<String> = []
    for first in stride(from: start, to: count, by: Self.stepVersions) {
      let step: [String] = try await read {
        let rows = try $0.query(sql, [.text(type), .integer(first), .integer(first + Self.stepVersions)])
        return (0..<rows.count).compactMap { rows.text($0, 0) }
      }
      patients.formUnion(step)
    }
    return patients
  }

  /// The owners that have resources, in the order of their bytes.
  package func owners(after: String, limit: Int) async throws -> [String] {
    let sql = "SELECT DISTINCT owner FROM resources WHERE owner > $1 ORDER BY owner LIMIT $2"
    return try await read {
      let rows = try $0.query(sql, [.text(after), .integer(limit)])
      return (0..<rows.count).compactMap { rows.text($0, 0) }
    }
  }

  /// The owner of each that is there and has one.
  package func owners(of keys: [ResourceKey]) async throws -> [(key: ResourceKey, owner: String)] {
    let sql = """
      SELECT k.type, k.id, owner FROM unnest($1, $2) k (type, id),
        LATERAL (SELECT owner FROM resources WHERE id = k.id AND type = k.type OFFSET 0) r WHERE owner IS NOT NULL
      """
    return try await read {
      let rows = try $0.query(sql, [.texts(keys.map(\.type)), .texts(keys.map(\.id))])
      return (0..<rows.count).map {
        (ResourceKey(rows.text($0, 0) ?? "", rows.text($0, 1) ?? ""), rows.text($0, 2) ?? "")
      }
    }
  }

  func referrers(to target: ResourceKey, after number: Int) async throws -> [ResourceVersion] {
    let page = ReferrerSearch.statement(to: target, after: number, limit: Self.referrersMax, bytes: Self.pageBytes)
    return try await versions(page.sql, page.parameters)
  }

  package func resources(ownedBy owner: String) async throws -> [ResourceVersion] {
    try await versions("SELECT number FROM resources WHERE owner = $1", [.text(owner)])
  }

  /// The page, and the versions of its matches followed by those that it includes.
  package func search(_ query: SearchQuery) async throws -> (page: SearchPage, versions: [ResourceVersion]) {
    try await read { connection in
      let page = try query.page(on: connection)
      return (page, try Self.load(page.matches + page.included, on: connection))
    }
  }

  package func matches(_ query: SearchQuery, limit: Int) async throws -> [ResourceVersion] {
    try await read { try Self.load(query.matches(limit: limit, on: $0), on: $0) }
  }

  package func versions(_ numbers: [Int]) async throws -> [ResourceVersion] {
    try await read { try Self.load(numbers, on: $0) }
  }

  func read<Value: Sendable>(_ body: @escaping @Sendable (Connection) throws -> Value) async throws -> Value {
    do {
      return try await index.read(from: head.value.mark, exactly: unchecked != nil, body)
    } catch let error as PostgresError where error.isConnectionLost {
      guard let unchecked else { throw error }
      return try await unchecked.view().read(body)
    } catch is IndexSchema.Mismatch {
      if let unchecked { return try await unchecked.view().read(body) }
      throw Self.rebuilding
    } catch let error as PostgresError where error.sqlState == Self.queryCanceled {
      throw FHIRRefusal(400, "too-costly", "The search took over \(FHIRLimits.querySecondsMax) s. Narrow it.")
    }
  }

  private func versions(_ numbers: String, _ parameters: [Parameter]) async throws -> [ResourceVersion] {
    try await read { try Self.load($0.query(numbers, parameters).firstColumn, on: $0) }
  }

  /// In the order given. Erased ones are left out.
  static func load(_ numbers: [Int], on connection: Connection) throws -> [ResourceVersion] {
    if numbers.isEmpty { return [] }
    let sql = """
      SELECT * FROM (SELECT *, sum(octet_length(body)) OVER () AS bytes FROM versions WHERE number = ANY ($1::bigint[])) v
      WHERE bytes <= \(FHIRLimits.answerBytesMax)
      """
    let rows = try connection.query(sql, [.list(numbers)])
    let any = "SELECT FROM versions WHERE number = ANY ($1::bigint[]) LIMIT 1"
    if rows.count == 0, try connection.query(any, [.list(numbers)]).count > 0 {
      let size = FHIRLimits.answerBytesMax >> 20
      throw FHIRRefusal(400, "too-costly", "These resources take over \(size) MiB. Ask for fewer, with _count.")
    }
    let found = Dictionary(uniqueKeysWithValues: zip(rows.firstColumn, 0...))
    return numbers.compactMap { found[$0].map { ResourceVersion(rows, $0) } }
  }
}

extension ResultRows {
  var firstColumn: [Int] { (0..<count).compactMap { integer($0, 0) } }
}
