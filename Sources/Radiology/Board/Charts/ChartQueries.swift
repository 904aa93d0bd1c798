internal import ImageKit
internal import Items
internal import OS
internal import Records
internal import Streams
internal import Tables

/// The board's reads of the table. All reads of items are queries: the board needs no right to `GetItem`.
struct ChartQueries: Sendable {
  private static let keys = RecordKey.names

  let service: ServiceConnection
  let table: TableClient
  private let links: ImageLinks

  init(service: ServiceConnection, table: String, links: ImageLinks = ImageLinks()) {
    self.service = service
    self.links = links
    self.table = TableClient(table, service.client)
  }

  /// Orders that were finished before this time have left the board.
  private var horizon: String { EpochTime.text(ms: EpochTime.nowMs - BoardLimits.finishedOrderMs) }

  func stream() async throws -> String { try await service.stream(of: table.name) }

  /// The index of orders by status.
  func statusIndex() async throws -> OrderIndex {
    try await OrderIndexes(of: table.name, at: service.client, for: .board).byStatus
  }

  /// The patients who belong on the board; those with open orders come first.
  func patients(in index: OrderIndex) async throws -> (ids: [String], isPartial: Bool) {
    var ids: [String] = []
    var seen: Set<String> = []
    var isPartial = false
    for status in BoardChart.openStatuses + [.completed, .cancelled] {
      let read = orders(status, in: index, comparedToHorizon: BoardChart.openStatuses.contains(status) ? nil : ">=")
      let orders = try await items(read, countMax: BoardLimits.patientsMax)
      isPartial = isPartial || orders.count >= BoardLimits.patientsMax
      ids += orders.compactMap(\.key.patient).filter { seen.insert($0).inserted }
    }
    return (Array(ids.prefix(BoardLimits.patientsMax)), isPartial || ids.count > BoardLimits.patientsMax)
  }

  /// The patients of the newest open doubts.
  func doubtedPatients(in index: OrderIndex) async throws -> (ids: Set<String>, isPartial: Bool) {
    let doubts = try await items(list(Doubt.list, in: index, comparedToHorizon: nil), countMax: BoardLimits.doubtsMax)
    let ids = doubts.prefix(BoardLimits.doubtsMax).compactMap(\.key.patient)
    return (Set(ids), doubts.count >= BoardLimits.doubtsMax)
  }

  /// The older examinations that may be unread, or were reported lately.
  func olderOrders(in index: OrderIndex) -> TableRead {
    var read = orders(.completed, in: index, comparedToHorizon: "<")
    read.limit = BoardLimits.olderOrdersPerPage
    if index.hasAllAttributes {
      read.filter = "attribute_not_exists(\(Order.name(\.reportedAt))) OR \(Order.name(\.updatedAt)) >= :t"
    }
    return read
  }

  /// The patients of one page of orders.
  func patients(of orders: TableRead, after start: AttributeMap?) async throws -> (ids: [String], next: AttributeMap?) {
    let page = try await table.page(orders, after: start)
    return (page.items.compactMap { RecordItem($0).key.patient }, page.next)
  }

  /// Orders that a merge has not moved yet already bear the survivor's name.
  func shown(of id: String) async throws -> (cards: BoardCards?, doubts: [DoubtRow]) {
    var chart: BoardChart = try await chart(of: id)
    if chart.mergedInto != nil { chart.profile = try await survivor(of: chart).profile }
    return (chart.cards(since: horizon), chart.openDoubts)
  }

  func timeline(of id: String, withVersions: Bool) async throws -> JSONValue {
    try await survivor(of: chart(of: id, withVersions: withVersions), withVersions: withVersions).timeline
  }

  /// One item or none.
  func items(of id: String, key: String) async throws -> [RecordItem] {
    try await items(Self.query(RecordKey.partition(of: id), sort: ("=", key)), countMax: 1)
  }

  private func survivor(of first: BoardChart, withVersions: Bool = false) async throws -> BoardChart {
    var last: BoardChart = first
    for _ in 0..<BoardLimits.mergesFollowedMax {
      guard let next: String = last.mergedInto else { break }
      last = try await chart(of: next, withVersions: withVersions)
    }
    return last
  }

  /// Versions of reports sort after all else that the board shows.
  private func chart(of id: String, withVersions: Bool = false) async throws -> BoardChart {
    let read = Self.query(RecordKey.partition(of: id), sort: withVersions ? nil : ("<", ChartKind.version.sortPrefix))
    return BoardChart(id: id, items: try await items(read, countMax: BoardLimits.chartItemsMax), links: links)
  }

  private func items(_ read: TableRead, countMax: Int) async throws -> [RecordItem] {
    try await table.items(read, countMax: countMax).map { RecordItem($0) }
  }

  private func orders(_ status: OrderState, in index: OrderIndex, comparedToHorizon comparison: String?) -> TableRead {
    list(Order.worklist(ofStatus: status.rawValue), in: index, comparedToHorizon: comparison)
  }

  /// The partitions of the items on a list of the index, newest first.
  private func list(_ name: String, in index: OrderIndex, comparedToHorizon comparison: String?) -> TableRead {
    var read = Self.query(name, sort: comparison.map { ($0, horizon) }, by: index.keys)
    read.index = index.name
    read.projection = Self.keys.partition
    read.isConsistent = false
    read.isDescending = true
    return read
  }

  /// A filter may refer to the sort key's bound as `:t`.
  static func query(
    _ partition: String, sort: (comparison: String, bound: String)?, by keys: (partition: String, sort: String) = keys
  ) -> TableRead {
    guard let sort else { return .query("\(keys.partition) = :p", [":p": .text(partition)]) }
    return .query(
      "\(keys.partition) = :p AND \(keys.sort) \(sort.comparison) :t",
      [":p": .text(partition), ":t": .text(sort.bound)])
  }
}
