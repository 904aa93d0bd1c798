internal import Client
internal import Items
internal import Synchronization
internal import Tables

/// The department's items in a DynamoDB table.
final class DynamoRecords: RecordStore {
  private let table: TableClient
  private let allowsBatches = Atomic(true)

  init(_ table: TableClient) { self.table = table }

  func get(_ key: RecordKey) async throws -> AttributeMap? { try await table.get(AttributeMap(record: key.attributes)) }

  /// It leaves out the keys that the service has put off, and all if a policy forbids batches.
  func get(some keys: Set<RecordKey>) async throws -> [RecordKey: AttributeMap?] {
    guard allowsBatches.load(ordering: .relaxed) else { return [:] }
    let batch: TableClient.Batch
    do {
      batch = try await table.get(some: keys.map { AttributeMap(record: $0.attributes) })
    } catch {
      guard error.code == "AccessDeniedException" else { throw error }
      allowsBatches.store(false, ordering: .relaxed)
      return [:]
    }
    let answered = keys.subtracting(batch.unprocessed.map(RecordKey.init(of:)))
    var items = Dictionary(uniqueKeysWithValues: answered.map { ($0, AttributeMap?.none) })
    for item in batch.items { items[RecordKey(of: item)] = item }
    return items
  }

  func page(of partition: String?, after start: RecordKey?, limit: Int, filter: RecordFilter?) async throws
    -> (items: [AttributeMap], next: RecordKey?)
  {
    var read = partition.map { TableRead.query("\(RecordKey.names.partition) = :p", [":p": .text($0)]) } ?? .scan
    read.limit = limit
    read.filter = filter?.expression(&read.placeholders)
    let page = try await table.page(read, after: start.map { AttributeMap(record: $0.attributes) })
    return (page.items, page.next.map(RecordKey.init(of:)))
  }

  func commit(_ writes: [GuardedWrite]) async throws { try await table.transact(writes.map(Self.action)) }

  private static func action(_ write: GuardedWrite) -> ItemAction {
    var placeholders = Placeholders()
    func equation(_ name: String, _ value: AttributeValue) -> String {
      "\(placeholders.name(name)) = \(placeholders.value(value))"
    }
    let conditions = write.conditions.map { condition in
      switch condition {
      case .has(let name): "attribute_exists(\(placeholders.name(name)))"
      case .lacks(let name): "attribute_not_exists(\(placeholders.name(name)))"
      case .equals(let name, let value): equation(name, value)
      }
    }
    let key = AttributeMap(record: write.key.attributes)
    let change: ItemAction.Change
    switch write.change {
    case .none: change = .check(key: key)
    case .delete: change = .delete(key: key)
    case .put(let attributes):
      change = .put(item: AttributeMap(record: attributes.merging(write.key.attributes) { $1 }))
    case .update(let set, let removed):
      var expression = "SET " + set.map { equation($0.key, $0.value) }.joined(separator: ", ")
      if !removed.isEmpty { expression += " REMOVE " + removed.map { placeholders.name($0) }.joined(separator: ", ") }
      change = .update(key: key, expression: expression)
    }
    return ItemAction(change, if: conditions.joined(separator: " AND "), placeholders)
  }
}

extension RecordKey {
  /// Of an item, or of a key in an answer.
  init(of item: AttributeMap) {
    func text(_ name: String) -> String { String?(stored: item[Array(name.utf8)]) ?? "" }
    self.init(text(Self.names.partition), text(Self.names.sort))
  }
}
