package import DocumentKit
internal import Items
internal import Records
package import Streams
internal import Tables

/// Compares the charts' open and unread orders with the index from which the board loads its worklists.
///
/// Nothing else can mislead a board for long: it reads each listed chart from the table, and its cache expires.
package struct BoardCheck {
  /// A load reads these to their ends.
  private static let worklists = (BoardChart.openStatuses + [.completed]).map { Order.worklist(ofStatus: $0.rawValue) }

  private let table: TableClient
  private let records: RecordTable
  private let queries: ChartQueries
  private let check: StoreCheck

  package init(_ settings: BoardSettings, at service: ServiceConnection, _ check: StoreCheck) {
    check.result.table = settings.table
    table = TableClient(settings.table, service.client)
    records = RecordTable(settings.table, service.client)
    queries = ChartQueries(service: service, table: settings.table)
    self.check = check
  }

  package func run() async throws {
    let index = try await queries.statusIndex().name
    var suspects: [Order] = []
    try await records.forEach(in: nil, filter: Order.with(\.orderStatus)) { item in
      guard item.key.patient != nil, item.key.kind == .order else { return }
      check.count()
      if try await isMissed(Order(item), in: index) { suspects.append(Order(item)) }
    }
    let lasting = try await check.lasting(suspects) { suspect in
      let items = try await queries.items(of: suspect.patientID, key: suspect.key.sort)
      guard let order = items.first.map({ Order($0) }), try await isMissed(order, in: index) else { return nil }
      return order
    }
    for order in lasting {
      let name = "\(order.key.partition) \(order.key.sort)"
      if hasKeys(order) {
        check.add(.differs, name, "the index \(index) lacks this order")
      } else {
        let worklist = Order.worklist(ofStatus: order.text(\.orderStatus) ?? "")
        let advice = "set its \(Order.name(\.statusKey)) to \(worklist), and its \(Order.name(\.statusPlace)) to a time"
        check.add(.refused, name, "the order is on no worklist; \(advice)")
      }
    }
  }

  private func hasKeys(_ order: Order) -> Bool {
    order.statusPlace != nil && Self.worklists.contains(order.statusKey ?? "")
  }

  private func isMissed(_ order: Order, in index: String) async throws -> Bool {
    let isOpen = BoardChart.openStatuses.contains { $0 == order.orderStatus }
    guard isOpen || (order.orderStatus == .completed && order.reportedAt == nil) else { return false }
    if try await isListed(order, in: index) { return false }
    // Other applications sign a report without a note in its order.
    return isOpen ? true : try await !isSigned(order)
  }

  private func isListed(_ order: Order, in index: String) async throws -> Bool {
    guard hasKeys(order) else { return false }
    var read = TableRead.query(
      "\(Order.name(\.statusKey)) = :k AND \(Order.name(\.statusPlace)) = :p",
      [":k": .text(order.statusKey ?? ""), ":p": .text(order.statusPlace ?? "")])
    read.index = index
    read.isConsistent = false
    read.projection = "\(RecordKey.names.partition), \(RecordKey.names.sort)"
    return try await table.items(read).contains { RecordItem($0).key == order.key }
  }

  private func isSigned(_ order: Order) async throws -> Bool {
    var isSigned = false
    try await records.forEach(in: order.key.partition, filter: Report.with(\.reportStatus)) { item in
      let report = Report(item)
      if report.orderId == order.orderId, report.isRead { isSigned = true }
    }
    return isSigned
  }
}
