internal import CallAnalysis
internal import Client
internal import Items
internal import Synchronization
internal import TableKit

/// Turns calls into accesses. It reads the items that a call names before the call, since no answer shows them all.
final class Observer: Sendable {
  let census = Mutex(Census())
  /// By access key and name.
  private let designs = Mutex<[[String]: TableDesign]>([:])
  private let client: @Sendable (_ accessKey: String) -> DynamoClient

  init(client: @escaping @Sendable (String) -> DynamoClient) { self.client = client }

  func witness(_ call: WaitingCall) async -> @Sendable (JSONValue) -> Void {
    guard call.kind == .read || call.kind == .write else {
      return { [self] _ in
        if ["CreateTable", "UpdateTable", "DeleteTable"].contains(call.operation) { designs.withLock { $0 = [:] } }
        if call.kind == .stream { census.withLock { $0.leaveOut("they read a stream") } }
      }
    }
    let accesses = try? await accesses(of: call)
    return { [self] answer in census.withLock { $0.add(call, accesses ?? [], answer) } }
  }

  private func accesses(of call: WaitingCall) async throws -> [Access] {
    let client = client(call.accessKey)
    var accesses: [Access] = []
    for (place, part) in call.parts.enumerated() {
      guard let table = try await design(part.table, call.accessKey, client),
        let access = Access(at: place, of: call, in: table)
      else { return [] }
      accesses.append(access)
    }
    if call.operation == "GetItem", accesses.allSatisfy(\.showsRows) { return accesses }
    for places in accesses.indices.filter({ !accesses[$0].isRange }).groups(by: { accesses[$0].table.name }) {
      let table = accesses[places[0]].table
      let keys = places.map { table.key(of: accesses[$0].keyed) }
      let items = try await read(keys.withoutRepeats, table, client)
      for (place, key) in zip(places, keys) { accesses[place].before = items[key] }
    }
    return accesses
  }

  private func design(_ name: String, _ accessKey: String, _ client: DynamoClient) async throws -> TableDesign? {
    if let known = designs.withLock({ $0[[accessKey, name]] }) { return known }
    let design = TableDesign(try await client.description(of: name))
    designs.withLock {
      if $0.count >= RecordingLimits.tablesMax { $0 = [:] }
      $0[[accessKey, name]] = design
    }
    return design
  }

  private func read(_ keys: [AttributeMap], _ table: TableDesign, _ client: DynamoClient) async throws
    -> [AttributeMap: AttributeMap]
  {
    let written = try keys.map { key in
      var writer = JSONWriter()
      writer.item(key)
      return try JSONValue(parsing: writer.bytes)
    }
    var open = JSONValue(pairs: [(table.name, .members(["Keys": .array(written), "ConsistentRead": .bool(true)]))])
    var items: [AttributeMap: AttributeMap] = [:]
    // Each answer settles at least one key.
    for _ in keys where !open.fields.isEmpty {
      let body = JSONValue.members(["RequestItems": open]).serialized
      let answer = try JSONValue(parsing: await client.call("BatchGetItem", body: body))
      for item in answer["Responses"]?.member(table.name)?.elements?.compactMap(\.attributeMap) ?? [] {
        items[table.key(of: item)] = item
      }
      open = answer["UnprocessedKeys"] ?? .null
    }
    return items
  }
}
