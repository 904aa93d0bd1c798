internal import HL7

/// The items that one message reads and changes. They are committed together, and only if none has changed meanwhile.
final class WorkingSet {
  let table: RecordTable
  /// In the order in which they were asked for.
  private(set) var items: [RecordItem] = []
  private var read: [RecordKey: RecordItem] = [:]
  private var expected: [RecordKey] = []

  init(_ table: RecordTable) { self.table = table }

  /// Has the next request read these items too. One that is never asked for takes no part in the transaction.
  func expect(_ keys: [RecordKey]) { expected += keys }

  /// Reads an item the first time it is asked for.
  func item(_ key: RecordKey) async throws -> RecordItem {
    let item = try await look(at: key)
    if items.contains(where: { $0 === item }) { return item }
    // One place stays free for the kept message.
    guard items.count < RecordLimits.transactionItemsMax - 1 else {
      throw HL7Fault(.application, at: HL7Place("MSH"), "the message concerns too many items; split it")
    }
    items.append(item)
    return item
  }

  /// Reads an item without making it a part of the transaction.
  func look(at key: RecordKey) async throws -> RecordItem {
    if let known = read[key] { return known }
    let keys = Set(([key] + expected.filter { read[$0] == nil }).prefix(RecordLimits.batchKeysMax))
    expected = []
    if keys.count > 1 { read.merge(try await table.get(some: keys)) { known, _ in known } }
    if let item = read[key] { return item }
    let item = try await table.get(key)
    read[key] = item
    return item
  }

  func discardChanges() {
    for item: RecordItem in items { item.discardChanges() }
  }
}
