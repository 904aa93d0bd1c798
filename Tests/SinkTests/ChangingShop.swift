import Items
import Synchronization

@testable import PostgreSQL
@testable import Sink
@testable import Streams

/// A mirror of customers and orders that a test drives step by step, while its mapping and tables change.
final class ChangingShop {
  static let customers: String = """
    tables:
      - {table: cust, pk: "C#{c}", sk: P, key: cid, columns: [{name: cid, part: c}, {name: email, attribute: email}]}

    """
  static let all: String =
    customers + """
        - table: ord
          pk: "C#{c}"
          sk: "O#{o}"
          key: oid
          columns: [{name: oid, part: o}, {name: cid, part: c}, {name: total, attribute: total, type: number}]

      """
  static let numbered: String = all.replacing("part: o}", with: "part: o, type: integer}")

  let api: FakeStreams = FakeStreams()
  let target: PostgresTarget
  let connection: Connection
  var schema: TargetSchema = .none
  private(set) var mapping: Mapping = .none

  /// - Parameter sql: runs after the sink has created its tables.
  init(_ text: String = all, sql: String = "") throws {
    target = try TestServer.shared.database()
    connection = try Connection(target)
    try start(text)
    try alter(sql)
  }

  func start(_ text: String, isStart: Bool = true) throws {
    let new: Mapping = try Mapping.parse(text, file: "shop.yaml")
    let plan: SinkPlan = SinkPlan(table: TestBench.table, target: target, mapping: new, owner: "a", createsTables: true)
    schema = try SinkSetup.prepare(plan, TableFacts(shape: TestBench.shape), connection, isStart: isStart)
    mapping = new
  }

  func alter(_ sql: String) throws {
    try connection.script(sql)
    schema = try SchemaWatch(connection: connection, mapping: mapping, table: TestBench.table).read()
  }

  /// Writes an item, or deletes it if `values` is nil, and applies the record.
  func write(_ pk: String, _ sk: String, _ values: [String: String]? = [:]) throws {
    try write(AttributeMap(values ?? [:]).with("PK", pk).with("SK", sk), isRemoval: values == nil)
  }

  func write(_ item: AttributeMap, isRemoval: Bool = false) throws {
    api.write(item, isRemoval: isRemoval)
    let record: ReceivedRecord = api.state.withLock { $0.shards[0].records.removeLast() }
    let reader: RecordReader = RecordReader(shape: TestBench.shape, residency: .none, stream: TestBench.stream)
    let place: BatchPlace = BatchPlace(stream: TestBench.stream, shard: "s1", fence: { _ in Statement("SELECT 1") })
    _ = try Applier(shape: TestBench.shape, schema: schema).apply([reader.entry(record)], from: place, on: connection)
  }

  var isLoadDue: Bool {
    get throws { try LoadTable(connection: connection, table: TestBench.table).isDue() }
  }

  /// Runs a whole sink until no load is due.
  func load() async throws {
    let sink: RunningSink = RunningSink(api, target, mapping: mapping)
    try await wait("a load") {
      try !isLoadDue && connection.rowCount("gantry_tables t WHERE to_jsonb(t)->>'rebound_as_of' IS NOT NULL") == 0
    }
    try await sink.stop()
  }

  func sweep() throws -> Int { try Sweep(schema: schema, connection: connection).run().found }

  func retry() throws -> DeadLetterRetry.Report { try DeadLetterRetry.run(connection) }

  func differences() async throws -> [String] {
    try await MirrorVerification(api: api, target: target, table: TestBench.table, isStrict: true).run()
      .differences.map(\.key).sorted()
  }

  func values(_ column: String, _ table: String) throws -> [String] {
    let rows: ResultRows = try connection.query("SELECT \(column) FROM \(table) ORDER BY 1")
    return (0..<rows.count).map { rows.text($0, 0) ?? "NULL" }
  }

  func orders() throws -> [String] { try values("oid", "ord") }

  func letters() throws -> [String] { try values("sk", "gantry_dead_letters") }
}
