internal import CallAnalysis
internal import Client
internal import Drills
internal import Items
internal import OS

/// All calls to the cluster: those of the application, and those that read versions, set rules and clean up.
actor ExploredTables {
  let cluster: ScratchCluster
  private let http: HTTPClient
  private let separatesAccessKeys: Bool
  private var clients: [String: DynamoClient] = [:]
  private var descriptions: [[String]: JSONValue] = [:]

  init(_ cluster: ScratchCluster, _ http: HTTPClient, separatesAccessKeys: Bool) {
    (self.cluster, self.http, self.separatesAccessKeys) = (cluster, http, separatesAccessKeys)
  }

  /// Deletes all tables and rules.
  func reset() async throws {
    try await endRules()
    for key in Set(clients.keys).union([""]) {
      let names = try await AnswerPages.tableNames { @Sendable start in
        try await self.call("ListTables", JSONValue(fields: ["ExclusiveStartTableName": start]), as: key)
      }
      try await withThrowingDiscardingTaskGroup { group in
        for name in names { group.addTask { try await self.delete(name, as: key) } }
      }
    }
    (clients, descriptions) = ([:], [:])
  }

  func endRules() async throws { try await admin("/errors/heal", .members([:])) }

  private func delete(_ table: String, as key: String) async throws {
    let request = JSONValue.members(["TableName": .text(table)])
    guard try await call("DeleteTable", request, as: key) == .null else { return }
    _ = try await call("UpdateTable", request.setting(["DeletionProtectionEnabled": .bool(false)]), as: key)
    if try await client(key).tableStatus(table) != nil { try await client(key).deleteTable(table) }
  }

  /// From now on the cluster remembers what a stale read would see.
  func keepOldVersions() async throws {
    try await admin("/errors", .members(["error": .text("stale-read"), "delayMs": .integer(60_000)]))
  }

  /// - Parameter error: a kind of errors on demand, which only this call gets.
  func send(_ call: WaitingCall, error: String? = nil, isStale: Bool = false) async throws -> HTTPResponse {
    if call.kind == .control { descriptions = [:] }
    _ = client(owner(of: call))
    var request = call.request
    if error == nil, !isStale { request.headers.append(("x-gantry-errors", "off")) }
    guard let error else { return try await http.send(request, to: cluster.api, timeoutMs: 30_000) }
    let rule = try await admin("/errors", .members(["error": .text(error), "operation": .text(call.operation)]))
    let response = try await http.send(request, to: cluster.api, timeoutMs: 30_000)
    try await admin("/errors/heal", JSONValue(fields: ["id": rule["id"]]))
    return response
  }

  func items(of sent: WaitingCall) async throws -> [ItemName] {
    var items: [ItemName] = []
    let key = owner(of: sent)
    for table in sent.tables {
      var description = descriptions[[key, table]]
      if description == nil {
        description = try await call("DescribeTable", .members(["TableName": .text(table)]), as: key)["Table"]
        descriptions[[key, table]] = description
      }
      let keys = sent.keys(in: table, description: description ?? .null)
      items += keys.map { ItemName(table: table, key: $0, accessKey: key) }
    }
    return items
  }

  func versions(of items: [ItemName]) async throws -> [JSONValue?] {
    var versions: [JSONValue?] = []
    for item in items {
      let request = JSONValue.members(["TableName": .text(item.table), "Key": item.key, "ConsistentRead": .bool(true)])
      versions.append(try await call("GetItem", request, as: item.accessKey)["Item"])
    }
    return versions
  }

  private func owner(of call: WaitingCall) -> String { separatesAccessKeys ? call.accessKey : "" }

  private func client(_ key: String) -> DynamoClient {
    if let client = clients[key] { return client }
    let credentials = AWSCredentials(accessKey: key.isEmpty ? "local" : key, secretKey: "local")
    let client = DynamoClient(
      endpoint: cluster.api, region: cluster.region, credentials: credentials, http: http, skipsErrorRules: true)
    clients[key] = client
    return client
  }

  /// Null for a wrong table or key, which the application may have named.
  private func call(_ operation: String, _ request: JSONValue, as key: String) async throws -> JSONValue {
    do {
      return try JSONValue(parsing: try await client(key).call(operation, body: request.serialized))
    } catch let error as CallError where ["ResourceNotFoundException", "ValidationException"].contains(error.code) {
      return .null
    }
  }

  @discardableResult private func admin(_ path: String, _ request: JSONValue) async throws -> JSONValue {
    let response = try await http.post(path, body: request.serialized, to: cluster.admin, timeoutMs: 30_000)
    guard response.status == 200 else {
      throw CommandError("the cluster refused \(path): \(String(decoding: response.body, as: UTF8.self))")
    }
    return try JSONValue(parsing: response.body)
  }
}
