package import Items

extension DynamoClient {
  /// `TableStatus` of a table; nil where there is no such table.
  public func tableStatus(_ table: String) async throws(CallError) -> String? {
    do {
      return try await description(of: table)["TableStatus"]?.text
    } catch {
      if error.code == "ResourceNotFoundException" { return nil }
      throw error
    }
  }

  /// `ReplicaStatus` of a table's replica in another region; nil where it has none there.
  public func replicaStatus(_ table: String, in region: String) async throws(CallError) -> String? {
    let replicas = try await description(of: table)["Replicas"]?.elements ?? []
    return replicas.first { $0["RegionName"]?.text == region }?["ReplicaStatus"]?.text
  }

  /// Makes a replica of a table in another region and waits until it is active.
  public func createReplica(
    of table: String, in region: String, timeoutMs: Int = replicaPatienceMs, progress: WaitProgress = { _ in }
  ) async throws(CallError) {
    // A table that is being updated serves, but takes no other change.
    try await wait(for: table, toBe: ["ACTIVE"], timeoutMs, progress)
    var body = JSONWriter()
    body.beginObject()
    body.key("TableName")
    body.string(table)
    body.key("ReplicaUpdates")
    body.beginArray()
    body.beginObject()
    body.key("Create")
    body.beginObject()
    body.key("RegionName")
    body.string(region)
    for _ in 0..<2 { body.endObject() }
    body.endArray()
    body.endObject()
    _ = try await call("UpdateTable", body: body.bytes)
    try await wait(for: "the replica of \(table) to become active in \(region)", timeoutMs, progress) {
      () async throws(CallError) in
      try Self.hasReached(["ACTIVE"], try await replicaStatus(table, in: region), of: "The replica in \(region)")
    }
  }

  /// `Table` of `DescribeTable`.
  package func description(of table: String) async throws(CallError) -> JSONValue {
    try parsed(try await call("DescribeTable", body: Self.naming(table)))["Table"] ?? .null
  }

  /// A request that names a table and nothing else.
  private static func naming(_ table: String) -> [UInt8] {
    var body = JSONWriter()
    body.beginObject()
    body.key("TableName")
    body.string(table)
    body.endObject()
    return body.bytes
  }

  /// Makes a table from a `CreateTable` request and waits until it serves; a table of that name that exists already
  /// is left as it is.
  public func createTable(
    named table: String, request: [UInt8], timeoutMs: Int = tablePatienceMs, progress: WaitProgress = { _ in }
  ) async throws(CallError) {
    do {
      _ = try await call("CreateTable", body: request)
    } catch {
      guard error.code == "ResourceInUseException" else { throw error }
    }
    try await wait(for: table, toBe: ["ACTIVE", "UPDATING"], timeoutMs, progress)
  }

  /// Returns once the service has taken the request: the table may still be on its way out.
  public func deleteTable(_ table: String) async throws(CallError) {
    _ = try await call("DeleteTable", body: Self.naming(table))
  }

  func parsed(_ body: [UInt8]) throws(CallError) -> JSONValue {
    do {
      return try JSONValue(parsing: body)
    } catch {
      throw .transport(TransportFailure(.malformed, "\(endpoint): the answer is not JSON: \(error.message)"))
    }
  }
}
