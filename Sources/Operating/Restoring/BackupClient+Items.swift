internal import Client
internal import Items
internal import OS

/// Strong reads of whole tables, a page at a time.
extension BackupClient {
  private static let keysMax: Int = 100

  func scan(_ table: String, _ visit: ([EncodedItem]) async throws -> Void) async throws {
    var start: JSONValue = .null
    repeat {
      let request: JSONValue = .members([
        "TableName": .text(table), "ConsistentRead": .bool(true), "ExclusiveStartKey": start,
      ])
      let page: Page = try Page(try await client.call("Scan", body: Array(request.compact.utf8)))
      try await visit(page.items)
      start = page.rest
    } while start != .null
  }

  func count(_ table: String) async throws -> Int {
    var (count, start): (Int, JSONValue) = (0, .null)
    repeat {
      let page: JSONValue = try await call(
        "Scan",
        [
          "TableName": .text(table), "ConsistentRead": .bool(true), "Select": .text("COUNT"),
          "ExclusiveStartKey": start,
        ])
      count += page["Count"]?.integer ?? 0
      start = page["LastEvaluatedKey"] ?? .null
    } while start != .null
    return count
  }

  /// The items that `table` has under the keys of `items`.
  func counterparts(of items: [EncodedItem], key: [[UInt8]], in table: String) async throws -> [EncodedItem] {
    var found: [EncodedItem] = []
    var (rest, count) = (items[...], Self.keysMax)
    while !rest.isEmpty {
      do {
        found += try await batchGet(Self.request(for: rest.prefix(count), key: key, in: table))
        rest = rest.dropFirst(count)
      } catch CallError.transport(let failure) where failure.isTooLarge && count > 1 {
        // The items may have grown since, and their JSON can be many times their size.
        count = (min(count, rest.count) + 1) / 2
      }
    }
    return found
  }

  private func batchGet(_ first: [UInt8]) async throws -> [EncodedItem] {
    var (request, found) = (first, [EncodedItem]())
    while true {
      let page = try Page(try await client.call("BatchGetItem", body: request))
      found += page.items
      guard case .object(let rest) = page.rest, !rest.isEmpty else { return found }
      request = Array(JSONValue.members(["RequestItems": page.rest]).compact.utf8)
      try await TaskTimer.sleep(for: .milliseconds(Self.pollMs))
    }
  }

  private static func request(for items: ArraySlice<EncodedItem>, key: [[UInt8]], in table: String) throws -> [UInt8] {
    var keys: JSONWriter = JSONWriter()
    keys.beginArray()
    for item in items {
      var map: AttributeMap = AttributeMap()
      for name in key { map[name] = try item.value(named: name) }
      keys.item(map)
    }
    keys.endArray()
    return Array(#"{"RequestItems":{\#(JSONValue.text(table).compact):{"ConsistentRead":true,"Keys":"#.utf8)
      + keys.bytes
      + Array("}}}".utf8)
  }
}

/// The answer of Scan or BatchGetItem.
private struct Page {
  var items: [EncodedItem] = []
  /// `LastEvaluatedKey` or `UnprocessedKeys`.
  var rest: JSONValue = .null

  init(_ answer: [UInt8]) throws {
    try JSONReader.read(answer) { (reader: inout JSONReader) throws(ItemError) in try read(&reader) }
  }

  private mutating func read(_ reader: inout JSONReader) throws(ItemError) {
    try reader.beginObject()
    while let name: JSONName = try reader.nextKey() {
      switch name {
      case "Items": try readItems(&reader)
      case "Responses":
        try reader.beginObject()
        while try reader.nextKey() != nil { try readItems(&reader) }
      case "LastEvaluatedKey", "UnprocessedKeys": rest = try reader.readValue()
      default: try reader.skipValue()
      }
    }
  }

  private mutating func readItems(_ reader: inout JSONReader) throws(ItemError) {
    try reader.beginArray()
    while try reader.nextElement() { items.append(try reader.readItem()) }
  }
}
