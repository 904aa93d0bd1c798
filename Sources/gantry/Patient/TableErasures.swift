internal import Client
internal import Records

/// The listed erasures of one table, for a table that no other store follows.
struct TableErasures {
  let entries: [ErasureEntry]

  init(_ all: [ErasureEntry], of table: String) { entries = all.filter { $0.table == table } }

  /// Only closes the charts, so that they still lead to their documents and images. Returns the unfinished erasures.
  func begin(in name: String, _ client: DynamoClient) async throws -> [PatientErasure] {
    let table = RecordTable(name, client)
    guard !entries.isEmpty, try await client.tableStatus(name) != nil, try await table.hasFittingKeys() else {
      return []
    }
    return try await RepeatedErasures(entries, in: table).begin()
  }

  /// Returns the patients that were back.
  func erase(in name: String, _ client: DynamoClient) async throws -> [String] {
    let unfinished = try await begin(in: name, client)
    for erasure in unfinished { try await erasure.run() }
    return unfinished.map(\.patient)
  }
}
