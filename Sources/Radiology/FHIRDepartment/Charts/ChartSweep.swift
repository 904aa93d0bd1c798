internal import Client
internal import FHIRStore
internal import Items
internal import Records
internal import Streams
internal import Tables

/// Lists each patient of the table, and then those who have only resources: they were deleted while no server ran.
struct ChartSweep {
  private enum Place {
    case table(after: AttributeMap?)
    case owners(after: String)
    case end
  }

  private let table: TableClient
  private let store: ResourceStore
  private var place = Place.table(after: nil)
  private var page: [String] = []
  private var seen: Set<String> = []

  init(_ service: ServiceConnection, table: String, store: ResourceStore) {
    self.table = TableClient(table, service.client)
    self.store = store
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
      var scan = TableRead.scan
      scan.projection = RecordKey.names.partition
      let found = try await table.page(scan, after: start)
      place = found.next.map { .table(after: $0) } ?? .owners(after: "")
      return found.items.compactMap { RecordItem($0).key.patient }
    case .owners(let last):
      let owners = try await store.view().owners(after: last, limit: ChartLimits.pageEntriesMax)
      place = owners.last.map { .owners(after: $0) } ?? .end
      return owners.compactMap(ChartItems.patient(ofOwner:))
    case .end: return []
    }
  }
}
