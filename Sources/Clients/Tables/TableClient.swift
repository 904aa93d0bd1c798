package import Client
package import Items

/// Reads and writes the items of one table. Its client repeats calls that fail for a while.
package struct TableClient: Sendable {
  /// What one `BatchGetItem` has brought.
  package struct Batch: Sendable {
    package var items: [AttributeMap] = []
    /// The keys that the service has put off.
    package var unprocessed: [AttributeMap] = []
  }

  /// DynamoDB's bounds.
  package static let batchKeysMax = 100
  package static let transactionItemsMax = 100

  package let name: String
  package let client: DynamoClient

  package init(_ name: String, _ client: DynamoClient) {
    self.name = name
    self.client = client
  }

  /// A strong read. Nil if the table has no such item.
  package func get(_ key: AttributeMap) async throws(CallError) -> AttributeMap? {
    let answer = try await call("GetItem") { request in
      request.member("TableName", name)
      request.member("ConsistentRead", true)
      request.member("Key", item: key)
    }
    return answer.items.first
  }

  /// Strong reads of up to ``batchKeysMax`` different keys, with one request.
  package func get(some keys: [AttributeMap]) async throws(CallError) -> Batch {
    let answer = try await call("BatchGetItem") { request in
      request.key("RequestItems")
      request.beginObject()
      request.key(Array(name.utf8))
      request.beginObject()
      request.member("ConsistentRead", true)
      request.array("Keys", keys) { $0.item($1) }
      request.endObject()
      request.endObject()
    }
    return Batch(items: answer.items, unprocessed: answer.unprocessedKeys)
  }

  /// - Parameter start: the ``ItemPage/next`` of the page before; nil for the first.
  package func page(_ read: TableRead, after start: AttributeMap? = nil) async throws(CallError) -> ItemPage {
    let answer = try await call(read, after: start, onlyCounts: false)
    return ItemPage(items: answer.items, next: answer.lastKey, hasItemList: answer.hasItemList)
  }

  /// Counts without fetching, page by page, until it has `countMax` or more.
  package func count(_ read: TableRead, countMax: Int = .max) async throws(CallError) -> Int {
    var start: AttributeMap?
    var total = 0
    repeat {
      let answer = try await call(read, after: start, onlyCounts: true)
      guard let count = answer.count else { throw unreadable(read.operation) }
      total += count
      start = answer.lastKey
    } while start != nil && total < countMax
    return total
  }

  /// Visits the pages in order, until `visit` returns false. Returns how many it has read.
  @discardableResult
  package func forEachPage(_ read: TableRead, _ visit: ([AttributeMap]) async throws -> Bool) async throws -> Int {
    var start: AttributeMap?
    var count = 0
    repeat {
      let page = try await page(read, after: start)
      count += 1
      start = try await visit(page.items) ? page.next : nil
    } while start != nil
    return count
  }

  /// Reads pages until it has `countMax` items or more.
  package func items(_ read: TableRead, countMax: Int = .max) async throws(CallError) -> [AttributeMap] {
    var page = try await page(read)
    var items = page.items
    while let next = page.next, items.count < countMax {
      page = try await self.page(read, after: next)
      items += page.items
    }
    return items
  }

  package func put(
    _ item: AttributeMap, if condition: String? = nil, _ placeholders: Placeholders = Placeholders()
  ) async throws(CallError) {
    _ = try await call("PutItem") { request in
      request.member("TableName", name)
      request.member("Item", item: item)
      if let condition { request.member("ConditionExpression", condition) }
      placeholders.write(to: &request)
    }
  }

  /// Makes all the writes or none. ``CallError/isFalseCondition`` and ``CallError/isRace`` tell why not.
  ///
  /// - Parameter token: with the same one, a repeated request succeeds without writing again.
  package func transact(_ actions: [ItemAction], token: String? = nil) async throws(CallError) {
    _ = try await call("TransactWriteItems") { request in
      request.array("TransactItems", actions) { $1.write(table: name, to: &$0) }
      if let token { request.member("ClientRequestToken", token) }
    }
  }

  private func call(_ read: TableRead, after start: AttributeMap?, onlyCounts: Bool) async throws(CallError)
    -> ItemAnswer
  {
    try await call(read.operation) { request in
      request.member("TableName", name)
      read.write(to: &request)
      if onlyCounts { request.member("Select", "COUNT") }
      if let start { request.member("ExclusiveStartKey", item: start) }
    }
  }

  private func call(_ operation: String, _ members: (inout JSONWriter) -> Void) async throws(CallError) -> ItemAnswer {
    var request = JSONWriter()
    request.beginObject()
    members(&request)
    request.endObject()
    let body = try await client.call(operation, body: request.bytes)
    do {
      return try ItemAnswer(parsing: body)
    } catch {
      // The parser's message may quote a value.
      throw unreadable(operation)
    }
  }

  private func unreadable(_ operation: String) -> CallError {
    .transport(TransportFailure(.malformed, "\(client.endpoint): the answer to \(operation) cannot be read"))
  }
}

extension JSONWriter {
  mutating func member(_ name: StaticString, item attributes: AttributeMap) {
    key(name)
    item(attributes)
  }
}
