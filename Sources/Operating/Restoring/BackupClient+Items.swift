internal import Client
internal import Items
internal import OS
internal import Tables

/// Strong reads of whole tables, a page at a time.
extension BackupClient {
  func scan(_ table: String, _ visit: ([EncodedItem]) async throws -> Void) async throws {
    try await TableClient(table, client).forEachPage(.scan) { items in
      try await visit(items.map { EncodedItem($0) })
      return true
    }
  }

  func count(_ table: String) async throws -> Int { try await TableClient(table, client).count(.scan) }

  /// The items that `table` has under the keys of `items`.
  func counterparts(of items: [EncodedItem], key: [[UInt8]], in table: String) async throws -> [EncodedItem] {
    var found: [EncodedItem] = []
    let keys = try items.map { item in
      var map = AttributeMap()
      for name in key { map[name] = try item.value(named: name) }
      return map
    }
    var rest = keys[...]
    var count = TableClient.batchKeysMax
    while !rest.isEmpty {
      do {
        found += try await getAll(Array(rest.prefix(count)), from: TableClient(table, client))
        rest = rest.dropFirst(count)
      } catch CallError.transport(let failure) where failure.isTooLarge && count > 1 {
        // The items may have grown since, and their JSON can be many times their size.
        count = (min(count, rest.count) + 1) / 2
      }
    }
    return found
  }

  private func getAll(_ keys: [AttributeMap], from table: TableClient) async throws -> [EncodedItem] {
    var batch = try await table.get(some: keys)
    var found = batch.items
    while !batch.unprocessed.isEmpty {
      try await TaskTimer.sleep(for: .milliseconds(Self.pollMs))
      batch = try await table.get(some: batch.unprocessed)
      found += batch.items
    }
    return found.map { EncodedItem($0) }
  }
}
