internal import Client
internal import Items

/// The state that an item is to have.
struct CopiedItem: Sendable {
  let key: EncodedItem
  /// Nil: it is deleted.
  let image: EncodedItem?
}

/// Reads and writes the items of one table. All reads are consistent.
struct RemoteTable: Sendable {
  let side: CopySide
  let name: String
  /// Ascending.
  let keyNames: [[UInt8]]

  var request: JSONValue { JSONValue(fields: ["TableName": .text(name)]) }

  func key(of item: EncodedItem) throws -> EncodedItem { try item.subset(keyNames) }

  /// Hands each page of a segment to `body`, and reads the next page when that returns.
  ///
  /// - Parameter options: further members of the request.
  func scan(
    segment: Int, of segments: Int, after start: JSONValue? = nil, options: KeyValuePairs<String, JSONValue?> = [:],
    _ body: (ItemsAnswer) async throws -> Void
  ) async throws {
    var request: JSONValue = request.setting(["ConsistentRead": .bool(true)]).setting(options)
    if segments > 1 {
      request = request.setting(["Segment": .integer(segment), "TotalSegments": .integer(segments)])
    }
    var next: JSONValue? = start
    repeat {
      try Task.checkCancellation()
      let page: ItemsAnswer = try await read("Scan", request.setting(["ExclusiveStartKey": next]).serialized)
      guard page.count != nil, page.hasList || request["Select"] != nil else { throw side.unreadable("Scan") }
      try await body(page)
      next = page.nextKey
    } while next != nil
  }

  func isEmpty() async throws -> Bool {
    struct Found: Error {}
    do {
      try await scan(segment: 0, of: 1, options: ["Limit": .integer(1)]) {
        if $0.count != 0 { throw Found() }
      }
      return true
    } catch is Found {
      return false
    }
  }

  /// The items that exist, by key. Takes one batch of distinct keys.
  func items(_ keys: [EncodedItem]) async throws -> [EncodedItem: EncodedItem] {
    var found: [EncodedItem: EncodedItem] = Dictionary(minimumCapacity: keys.count)
    var wanted: [EncodedItem] = keys
    var attempt: Int = 0
    while !wanted.isEmpty {
      if attempt > 0 { try await side.pause(after: attempt, "reads that the \(side.role) left unprocessed") }
      let answer: ItemsAnswer
      do {
        answer = try await read("BatchGetItem", try getRequest(wanted))
      } catch let refusal as CopyRefusal where refusal.code == CopyRefusal.answerTooLarge && wanted.count > 1 {
        for half in wanted[...].halves { found.merge(try await items(Array(half))) { _, new in new } }
        break
      }
      for item in answer.items { found[try key(of: item)] = item }
      wanted = answer.unprocessedKeys.compactMap { EncodedItem(json: $0) }
      guard answer.hasList, wanted.count == answer.unprocessedKeys.count else { throw side.unreadable("BatchGetItem") }
      attempt = answer.items.isEmpty ? attempt + 1 : 1
    }
    return found
  }

  /// Writes one batch of distinct items. Returns whether an attempt may still land later.
  func write(_ items: ArraySlice<CopiedItem>) async throws -> Bool {
    var body: [UInt8] = try writeRequest(items)
    var isDoubtful: Bool = false
    if body.count > ClientLimits.batchBytesMax, items.count > 1 {
      body = []
      for half in items.halves { isDoubtful = try await write(half) || isDoubtful }
      return isDoubtful
    }
    var attempt: Int = 0
    while true {
      try Task.checkCancellation()
      let bytes: [UInt8] = try await side.send("BatchWriteItem", body) { isDoubtful = true }
      guard let answer: JSONValue = try? JSONValue(parsing: bytes) else { throw side.unreadable("BatchWriteItem") }
      guard let rest: JSONValue = answer["UnprocessedItems"], rest.fields.first?.value[0] != nil else {
        return isDoubtful
      }
      body = JSONValue(fields: ["RequestItems": rest]).serialized
      attempt += 1
      try await side.pause(
        after: attempt, "writes that the \(side.role) left unprocessed; \(name) may need more capacity")
    }
  }

  private func read(_ operation: String, _ request: [UInt8]) async throws -> ItemsAnswer {
    let body: [UInt8] = try await side.send(operation, request)
    guard let answer: ItemsAnswer = try? ItemsAnswer(parsing: body) else { throw side.unreadable(operation) }
    return answer
  }

  private func getRequest(_ keys: [EncodedItem]) throws -> [UInt8] {
    try batch { (writer: inout JSONWriter) in
      writer.beginObject()
      writer.key("ConsistentRead")
      writer.bool(true)
      writer.key("Keys")
      writer.beginArray()
      for key in keys { try writer.item(key) }
      writer.endArray()
      writer.endObject()
    }
  }

  private func writeRequest(_ items: ArraySlice<CopiedItem>) throws -> [UInt8] {
    try batch { (writer: inout JSONWriter) in
      writer.beginArray()
      for item in items {
        let names: (StaticString, StaticString) = item.image == nil ? ("DeleteRequest", "Key") : ("PutRequest", "Item")
        writer.beginObject()
        writer.key(names.0)
        writer.beginObject()
        writer.key(names.1)
        try writer.item(item.image ?? item.key)
        writer.endObject()
        writer.endObject()
      }
      writer.endArray()
    }
  }

  private func batch(_ content: (inout JSONWriter) throws -> Void) rethrows -> [UInt8] {
    var writer: JSONWriter = JSONWriter(capacity: 16_384)
    writer.beginObject()
    writer.key("RequestItems")
    writer.beginObject()
    writer.key(Array(name.utf8))
    try content(&writer)
    writer.endObject()
    writer.endObject()
    return writer.bytes
  }
}

extension ArraySlice {
  fileprivate var halves: [Self] { [prefix(count / 2), dropFirst(count / 2)] }
}
