internal import Client
internal import FHIRStore
internal import Items
internal import Streams

/// Lists each patient of the table, and then those who have only resources: they were deleted while no server ran.
struct ChartSweep {
  private enum Place {
    case table(after: JSONValue?)
    case owners(after: String)
    case end
  }

  private let service: ServiceConnection
  private let table: String
  private let store: ResourceStore
  private var place = Place.table(after: nil)
  private var page: [String] = []
  private var seen: Set<String> = []

  init(_ service: ServiceConnection, table: String, store: ResourceStore) {
    (self.service, self.table, self.store) = (service, table, store)
  }

  var isOver: Bool { if case .end = place { page.isEmpty } else { false } }

  /// Enough patients for one commit at most, so that new changes do not wait for the sweep. It may be none.
  mutating func next() async throws -> [String] {
    if page.isEmpty { page = try await nextPage().filter { seen.insert($0).inserted } }
    defer { page = page.dropLast(ChartLimits.commitChartsMax) }
    return page.suffix(ChartLimits.commitChartsMax)
  }

  private mutating func nextPage() async throws -> [String] {
    switch place {
    case .table(let start):
      let request = JSONValue(fields: [
        "TableName": .text(table), "ConsistentRead": .bool(true), "ProjectionExpression": .text("PK"),
        "ExclusiveStartKey": start,
      ])
      let answer = try await service.call("Scan", request)
      place = answer["LastEvaluatedKey"].map { .table(after: $0) } ?? .owners(after: "")
      return answer["Items"]?.elements?.compactMap { ChartItems.patient(ofPartition: $0["PK"]?["S"]?.text) } ?? []
    case .owners(let last):
      let owners = try await store.view().owners(after: last, limit: ChartLimits.pageEntriesMax)
      place = owners.last.map { .owners(after: $0) } ?? .end
      return owners.compactMap(ChartItems.patient(ofOwner:))
    case .end: return []
    }
  }
}
