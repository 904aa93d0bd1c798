package import Client
internal import Items
internal import Synchronization

/// The department's table. All reads are strong.
package struct RecordTable: Sendable {
  package static let defaultName: String = "ris-patient-tracking"

  private final class Rights: Sendable {
    let allowsBatches = Atomic(true)
  }

  package let name: String
  let client: DynamoClient
  let survey = ProfileSurvey()
  private let rights = Rights()

  package init(_ name: String, _ client: DynamoClient) { (self.name, self.client) = (name, client) }

  /// Whether the keys are the texts PK and SK.
  package func hasFittingKeys() async throws -> Bool {
    do {
      _ = try await get(PatientMerge.job(for: "none"))
      return true
    } catch let error as CallError where error.code == "ValidationException" {
      return false
    }
  }

  func get(_ key: RecordKey) async throws -> RecordItem {
    let answer: JSONValue = try await read("GetItem") { $0.member("Key", key) }
    return try answer["Item"].map(Self.item) ?? RecordItem(key, stored: nil)
  }

  /// Reads items with one request. It leaves out those that the service has put off, and all if a policy forbids it.
  func get(some keys: Set<RecordKey>) async throws -> [RecordKey: RecordItem] {
    guard rights.allowsBatches.load(ordering: .relaxed) else { return [:] }
    let answer: JSONValue
    do {
      answer = try JSONValue(parsing: try await client.call("BatchGetItem", body: batchRequest(keys)))
    } catch let error as CallError where error.code == "AccessDeniedException" {
      rights.allowsBatches.store(false, ordering: .relaxed)
      return [:]
    }
    var items = Dictionary(uniqueKeysWithValues: keys.map { ($0, RecordItem($0, stored: nil)) })
    for item in try (Self.onlyTable(answer["Responses"])?.elements ?? []).map(Self.item) { items[item.key] = item }
    for key in Self.onlyTable(answer["UnprocessedKeys"])?["Keys"]?.elements ?? [] {
      items[try Self.item(key).key] = nil
    }
    return items
  }

  private static func onlyTable(_ tables: JSONValue?) -> JSONValue? {
    if case .object(let members)? = tables { members.first?.value } else { nil }
  }

  private func batchRequest(_ keys: Set<RecordKey>) -> [UInt8] {
    var request = JSONWriter()
    for level in ["RequestItems", name, "ConsistentRead"] {
      request.beginObject()
      request.key(Array(level.utf8))
    }
    request.bool(true)
    request.key("Keys")
    request.beginArray()
    for key in keys { request.item(AttributeMap(record: ["PK": .text(key.partition), "SK": .text(key.sort)])) }
    request.endArray()
    for _ in 1...3 { request.endObject() }
    return request.bytes
  }

  /// A page of a partition, or of the whole table.
  func page(
    of partition: String?, after start: RecordKey? = nil, limit: Int = 1_000, filter: String? = nil
  ) async throws -> (items: [RecordItem], next: RecordKey?) {
    let answer: JSONValue = try await read(partition == nil ? "Scan" : "Query") { (request: inout JSONWriter) in
      request.key("Limit")
      request.integer(limit)
      if let start { request.member("ExclusiveStartKey", start) }
      if let filter { request.member("FilterExpression", filter) }
      guard let partition else { return }
      request.member("KeyConditionExpression", "PK = :p")
      request.member("ExpressionAttributeValues", [":p": .text(partition)])
    }
    return (try (answer["Items"]?.elements ?? []).map(Self.item), try answer["LastEvaluatedKey"].map(Self.item)?.key)
  }

  /// Visits the items of a partition, or of the whole table. Returns the number of pages.
  @discardableResult
  package func forEach(in partition: String?, filter: String? = nil, _ visit: (RecordItem) async throws -> Void)
    async throws -> Int
  {
    var start: RecordKey?
    var pageCount = 0
    repeat {
      let (items, next): ([RecordItem], RecordKey?) = try await page(of: partition, after: start, filter: filter)
      for item: RecordItem in items { try await visit(item) }
      start = next
      pageCount += 1
    } while start != nil
    return pageCount
  }

  /// Writes the changed items in one transaction, on condition that all items are still as they were read.
  func commit(_ items: [RecordItem]) async throws {
    var request: JSONWriter = JSONWriter()
    request.beginObject()
    request.key("TransactItems")
    request.beginArray()
    for item: RecordItem in items { GuardedWrite(item).write(table: name, to: &request) }
    request.endArray()
    request.endObject()
    _ = try await client.call("TransactWriteItems", body: request.bytes)
  }

  private func read(_ operation: String, _ members: (inout JSONWriter) -> Void) async throws -> JSONValue {
    var request: JSONWriter = JSONWriter()
    request.beginObject()
    request.member("TableName", name)
    request.key("ConsistentRead")
    request.bool(true)
    members(&request)
    request.endObject()
    return try JSONValue(parsing: try await client.call(operation, body: request.bytes))
  }

  static func item(_ json: JSONValue) throws -> RecordItem {
    var text: JSONWriter = JSONWriter()
    text.value(json)
    let encoded: EncodedItem = try JSONReader.read(text.bytes) { (reader) throws(ItemError) in try reader.readItem() }
    var attributes: [String: AttributeValue] = AttributeValue.map(try encoded.decode()).recordMembers
    let key: [String] = ["PK", "SK"].map { attributes.removeValue(forKey: $0)?.recordText ?? "" }
    return RecordItem(RecordKey(key[0], key[1]), stored: attributes)
  }
}

extension JSONWriter {
  mutating func member(_ name: StaticString, _ attributes: [String: AttributeValue]) {
    key(name)
    item(AttributeMap(record: attributes))
  }

  mutating func member(_ name: StaticString, _ key: RecordKey, with attributes: [String: AttributeValue] = [:]) {
    member(name, attributes.merging(["PK": .text(key.partition), "SK": .text(key.sort)]) { $1 })
  }
}
