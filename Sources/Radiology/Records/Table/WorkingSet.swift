internal import HL7

/// The items that one message or study reads and changes. They are committed together, and only if none has changed meanwhile.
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

  /// An item in a patient's partition, created if there is none.
  func entity(_ type: String, _ id: String, of patient: String, at time: HL7Time) async throws -> RecordItem {
    let item: RecordItem = try await item(RecordKey(patient: patient, "\(type)#\(id)"))
    if item.isBlank { (item["entityType"], item["patientId"], item["createdAt"]) = (type, patient, time.iso) }
    return item
  }

  /// Each change gets a time of its own, since audits often have patient, encounter and time as their key.
  func stampChanges() {
    let changed: [RecordItem] = items.filter { $0.exists && $0.isChanged && $0.key.partition.hasPrefix("PATIENT#") }
    let earlier: [Int] = changed.compactMap { (item: RecordItem) in
      HL7Time((item["updatedAt"] ?? "").filter { $0.isNumber || $0 == "." }, in: .utc)?.ms
    }
    var ms: Int = max(HL7Time.now.ms, earlier.max() ?? 0)
    // The profile was read first. It gets the latest time, which the next message starts from.
    for item: RecordItem in changed.reversed() {
      ms += 1
      item["updatedAt"] = HL7Time(ms: ms).preciseISO
    }
  }

  func discardChanges() {
    for item: RecordItem in items { item.discardChanges() }
  }
}
