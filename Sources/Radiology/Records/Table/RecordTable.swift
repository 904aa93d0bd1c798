package import Client
internal import Tables

/// The department's table. All reads are strong.
package struct RecordTable: Sendable {
  package static let defaultName = "ris-patient-tracking"

  package let name: String
  /// Nil for a table in memory, which no other application writes.
  let client: DynamoClient?
  let survey = ProfileSurvey()
  private let store: any RecordStore

  package init(_ name: String, _ client: DynamoClient) {
    self.name = name
    self.client = client
    store = DynamoRecords(TableClient(name, client))
  }

  package init(_ store: any RecordStore) {
    name = Self.defaultName
    client = nil
    self.store = store
  }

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
    try await store.get(key).map(RecordItem.init) ?? RecordItem(key, stored: nil)
  }

  /// Reads items with one request. It may leave some out.
  func get(some keys: Set<RecordKey>) async throws -> [RecordKey: RecordItem] {
    let found = try await store.get(some: keys)
    return Dictionary(uniqueKeysWithValues: found.map { ($0, $1.map(RecordItem.init) ?? RecordItem($0, stored: nil)) })
  }

  /// A page of a partition, or of the whole table.
  func page(of partition: String?, after start: RecordKey? = nil, limit: Int = 1_000, filter: RecordFilter? = nil)
    async throws -> (items: [RecordItem], next: RecordKey?)
  {
    let page = try await store.page(of: partition, after: start, limit: limit, filter: filter)
    return (page.items.map(RecordItem.init), page.next)
  }

  /// Visits the items of a partition, or of the whole table. Returns the number of pages.
  @discardableResult
  package func forEach(in partition: String?, filter: RecordFilter? = nil, _ visit: (RecordItem) async throws -> Void)
    async throws -> Int
  {
    var start: RecordKey?
    var pageCount = 0
    repeat {
      let page = try await page(of: partition, after: start, filter: filter)
      for item in page.items { try await visit(item) }
      start = page.next
      pageCount += 1
    } while start != nil
    return pageCount
  }

  /// Writes the changed items in one transaction, on condition that all items are still as they were read.
  func commit(_ items: [RecordItem]) async throws { try await store.commit(items.map(GuardedWrite.init)) }
}
