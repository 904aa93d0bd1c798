package import Items

/// Where the department's items are: in a DynamoDB table, or in a test's memory. Items include their keys, and reads are strong.
package protocol RecordStore: Sendable {
  func get(_ key: RecordKey) async throws -> AttributeMap?

  /// Reads items with one request. It may leave keys out; those of absent items lead to nil.
  func get(some keys: Set<RecordKey>) async throws -> [RecordKey: AttributeMap?]

  /// A page of a partition, or of the whole table. The limit counts before the filter.
  func page(of partition: String?, after start: RecordKey?, limit: Int, filter: RecordFilter?) async throws
    -> (items: [AttributeMap], next: RecordKey?)

  /// Makes all the writes or none.
  func commit(_ writes: [GuardedWrite]) async throws
}
