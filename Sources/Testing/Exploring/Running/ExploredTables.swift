internal import Admin
internal import CallAnalysis
internal import Client
internal import Drills
internal import Items
internal import OS
internal import TableKit
internal import Topology

/// All calls to the cluster: those of the application, and those that read versions, set rules and clean up.
actor ExploredTables {
  let cluster: ScratchCluster
  let http: HTTPClient
  private let starting: StartingTables
  private let separatesAccessKeys: Bool
  private var keepsOldVersions = false
  /// The calls since ``beginJournal()``.
  private(set) var journal: [WaitingCall]?
  private var clients: [String: DynamoClient] = [:]
  private var descriptions: [[String]: JSONValue] = [:]
  /// Whether the command has used a table with a time to live.
  private(set) var hasMetExpiry = false
  private(set) var keepsExpiredItems = false

  init(_ cluster: ScratchCluster, _ http: HTTPClient, starting: StartingTables, separatesAccessKeys: Bool) {
    self.cluster = cluster
    self.http = http
    self.starting = starting
    self.separatesAccessKeys = separatesAccessKeys
  }

  /// Deletes all tables and rules, and makes the starting tables anew.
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
    clients = [:]
    descriptions = [:]
    for entry in starting.entries {
      var table = entry.table
      if keepsExpiredItems { table.expiry = table.expiry.map { ExpiredItems.prefix + $0 } }
      try await TableCalls(client: client("")).makeForOneRun(table, items: entry.items)
    }
  }

  /// Holds for the tables that get their time to live through ``send`` from now on.
  func keepExpiredItems(_ keeps: Bool) { keepsExpiredItems = keeps }

  func hasAny() async throws -> Bool {
    try await call("ListTables", .members([:]), as: "")["TableNames"]?.elements?.isEmpty == false
  }

  func beginJournal() { journal = [] }

  func endJournal() -> [WaitingCall] { journal.take() ?? [] }

  /// Sends the calls of a journal again, except for its reads.
  func repeatChanges(of calls: [WaitingCall]) async throws {
    for var call in calls where call.kind == .write || call.kind == .control {
      // The cluster would take a known token for a retry.
      call.request.body = call.body.without(["ClientRequestToken"]).serialized
      _ = try await send(call)
    }
  }

  func endRules() async throws {
    keepsOldVersions = false
    try await admin("/errors/heal", .members([:]))
  }

  private func delete(_ table: String, as key: String) async throws {
    let request = JSONValue.members(["TableName": .text(table)])
    guard try await call("DeleteTable", request, as: key) == .null else { return }
    _ = try await call("UpdateTable", request.setting(["DeletionProtectionEnabled": .bool(false)]), as: key)
    if try await client(key).tableStatus(table) != nil { try await client(key).deleteTable(table) }
  }

  /// From now on the cluster remembers what a stale read would see.
  func keepOldVersions() async throws {
    guard !keepsOldVersions else { return }
    keepsOldVersions = true
    try await admin("/errors", .members(["error": .text("stale-read"), "delayMs": .integer(60_000)]))
  }

  /// - Parameter error: a kind of errors on demand, which only this call gets.
  func send(_ call: WaitingCall, error: String? = nil, isStale: Bool = false, itemShare: Double? = nil) async throws
    -> HTTPResponse
  {
    journal?.append(call)
    if call.kind == .control { descriptions = [:] }
    _ = client(owner(of: call))
    var request = call.request
    if error == nil, !isStale { request.headers.append(("x-gantry-errors", "off")) }
    if keepsExpiredItems, call.operation.hasSuffix("TimeToLive") {
      request.body = ExpiredItems.renaming(request.body) { ExpiredItems.prefix + $0 }
      var response = try await http.send(request, to: cluster.api, timeoutMs: 30_000)
      response.body = ExpiredItems.renaming(response.body, ExpiredItems.withoutPrefix)
      return response
    }
    guard let error else { return try await http.send(request, to: cluster.api, timeoutMs: 30_000) }
    let wanted = JSONValue.members(["error": .text(error), "operation": .text(call.operation)])
    let rule = try await admin("/errors", wanted.setting(["itemShare": itemShare.map { JSONValue.decimal($0) }]))
    let response = try await http.send(request, to: cluster.api, timeoutMs: 30_000)
    try await admin("/errors/heal", JSONValue(fields: ["id": rule["id"]]))
    return response
  }

  func items(of sent: WaitingCall) async throws -> [ItemName] {
    var items: [ItemName] = []
    let key = owner(of: sent)
    for table in sent.tables {
      let keys = sent.keys(in: table, description: try await describe(table, like: sent))
      items += keys.map { ItemName(table: table, key: $0, accessKey: key) }
    }
    return items
  }

  /// A call of Gantry's own, on the tables that the sender of another call sees.
  func ask(_ operation: String, _ request: JSONValue, like sent: WaitingCall) async throws -> JSONValue {
    try await call(operation, request, as: owner(of: sent))
  }

  func describe(_ table: String, by operation: String = "DescribeTable", like sent: WaitingCall) async throws
    -> JSONValue
  {
    let name = [owner(of: sent), table, operation]
    if let known = descriptions[name] { return known }
    let found = try await ask(operation, .members(["TableName": .text(table)]), like: sent).fields.first?.value
    descriptions[name] = found
    return found ?? .null
  }

  func expiryAttribute(of table: String, like sent: WaitingCall) async throws -> String? {
    let rule = try await describe(table, by: "DescribeTimeToLive", like: sent)
    guard rule["TimeToLiveStatus"]?.text?.hasPrefix("ENABL") == true else { return nil }
    hasMetExpiry = true
    return rule["AttributeName"]?.text.map(ExpiredItems.withoutPrefix)
  }

  /// One page of a scan.
  func firstItems(of table: String, like sent: WaitingCall) async throws -> [(ItemName, JSONValue?)] {
    let design = TableDesign(try await describe(table, like: sent))
    let page = try await ask("Scan", .members(["TableName": .text(table), "ConsistentRead": .bool(true)]), like: sent)
    return (page["Items"]?.elements ?? []).map { item in
      let key = item.fields.filter { design?.primary.hasKey($0.name) == true }
      return (ItemName(table: table, key: .object(key), accessKey: owner(of: sent)), item)
    }
  }

  /// - Parameter version: nil deletes the item.
  func restore(_ item: ItemName, to version: JSONValue?) async throws {
    let request = JSONValue(fields: [
      "TableName": .text(item.table), "Item": version, "Key": version == nil ? item.key : nil,
    ])
    _ = try await call(version == nil ? "DeleteItem" : "PutItem", request, as: item.accessKey)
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
