internal import Environment
internal import Load
internal import ReportKit

/// Latencies of the usual operations in an open loop, at shares of each operation's own peak.
struct Latencies {
  static let title: String = "Latencies at 70 % and 30 % of the peak"
  private static let shares: [Double] = [0.7, 0.3]
  private static let tables: [PartitionedTable] = [false, true].map { PartitionedTable(hasIndexes: $0) }

  struct Row {
    var operation: String
    var hasIndexes: Bool
    /// Nil where there is none.
    var targetMs: Double?
    var peak: Double
    var share: Double
    var total: OperationReport
    /// Of a workload with several kinds of operations.
    var kinds: [OperationReport]
    /// How long the cluster still worked after the last answer.
    var busySeconds: Double
  }

  let turns: Turns
  let cluster: GantryCluster
  let keys: Int
  let clients: Int
  let seconds: Int

  /// Whole partitions, so that every query finds 100 items.
  static func items(keys: Int) -> Int {
    max(1, keys / PartitionedTable.partitionItems) * PartitionedTable.partitionItems
  }

  static func fill(_ cluster: GantryCluster, keys: Int, _ interruption: Interruption) throws {
    let order: [Int] = Array(0..<items(keys: keys))
    for table in tables {
      Progress.note("table \(table.name): putting \(Numbers.grouped(Double(order.count))) rows")
      try DynamoTable.make(table.name, request: table.request, at: cluster.client)
      let source = FillSource(
        order: order, rowsPerCall: DynamoTable.batchItems, callForNumbers: { table.batch($0, version: 0) })
      try cluster.fill(from: source, interruption)
    }
  }

  var conditions: String {
    "\nOpen loop with \(clients) connections, \(seconds) s a row: latency counts from when an operation was due. The peak "
      + "is that of a closed loop of \(peakSeconds) s. Each table has \(Numbers.grouped(Double(Self.items(keys: keys)))) "
      + "items with values of 512 bytes, 100 in a partition. Reads are strong, and a batch has random keys. Both indexes "
      + "project all attributes, and a write moves its item in one of them. Indexes follow their table later: if the "
      + "cluster stays busy for long after a row, they have not kept up. `ris-day` has `worklists: true` and a stream.\n"
  }

  private var peakSeconds: Int { max(1, seconds / 2) }

  /// Reads come first, so that no flush of earlier writes falls into them.
  func run() throws -> [Row] {
    var rows: [Row] = []
    for operation in TableOperation.allCases {
      for table in Self.tables {
        rows += try measure(operation.rawValue, hasIndexes: table.hasIndexes, targetMs: operation.targetMs) {
          try load(operation, table, rate: $0, turn: $1)
        }
      }
    }
    return try rows + measure("ris-day", hasIndexes: true, targetMs: nil, load: department)
  }

  /// - Parameter load: runs at a rate, or in a closed loop for nil.
  private func measure(
    _ operation: String, hasIndexes: Bool, targetMs: Double?, load: (_ rate: Double?, _ turn: Int) throws -> RunReport
  ) throws -> [Row] {
    turns.fillPageCache()
    let closed: OperationReport = try load(nil, 0).total
    let peak: Double = closed.perSecond * Double(closed.count - closed.errors) / Double(max(1, closed.count))
    guard peak > 0 else { throw ComparisonError("no \(operation) succeeded") }
    try turns.rest()
    return try Self.shares.enumerated().map { place, share in
      let report: RunReport = try load(share * peak, place + 1)
      turns.note(
        "\(operation)\(hasIndexes ? " with indexes" : "") at \(Numbers.grouped(share * peak))/s: "
          + "p99 \(Numbers.milliseconds(report.total.latency.p99Ms)) ms"
          + report.errors.filter { !$0.isExpected }.map { "; \($0.count) \($0.type)" }.joined())
      return Row(
        operation: operation, hasIndexes: hasIndexes, targetMs: targetMs, peak: peak, share: share, total: report.total,
        kinds: report.operations.count > 1 ? report.operations : [], busySeconds: try turns.rest())
    }
  }

  private func settings(rate: Double?) -> LoadSettings {
    rate.map { .open(rate: $0, clients: clients, seconds: seconds) } ?? .closed(clients: clients, seconds: peakSeconds)
  }

  private func load(_ operation: TableOperation, _ table: PartitionedTable, rate: Double?, turn: Int) throws
    -> RunReport
  {
    let seed = UInt64(400 + turn + 10 * (TableOperation.allCases.firstIndex(of: operation) ?? 0))
    let source = TableSource(operation, table, items: Self.items(keys: keys), seed: seed)
    let wire = HTTPWireSettings(endpoints: [cluster.client])
    return try cluster.follow(settings(rate: rate), wire, source, turns.interruption, by: DynamoWire.self)
  }

  /// Each turn has a new table, because the workload always begins with the same day.
  private func department(rate: Double?, turn: Int) throws -> RunReport {
    let workload: [String] = ["--workload", "ris-day", "--set", "worklists=true", "--set", "table=department-\(turn)"]
    _ = try cluster.load(workload + ["--prepare-only"], turns.interruption)
    try turns.rest()
    var options: [String] = ["--no-prepare", "--json", "-", "--retries", "0"]
    options += ["--clients", "\(clients)", "--clients-max", "\(clients)"]
    options += ["--warm-up", "\(Int(settings(rate: rate).warmUp.milliseconds))ms"]
    options += rate.map { ["--rate", "\($0)", "--duration", "\(seconds)s"] } ?? ["--duration", "\(peakSeconds)s"]
    return try RunReport(parsing: try cluster.load(workload + options, turns.interruption))
  }
}
