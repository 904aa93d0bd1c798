import Environment
import Items
import Synchronization
import Telemetry
import Testing

@testable import PostgreSQL
@testable import Sink
@testable import Streams

/// Servers that lack what was confirmed, as a standby does that was promoted before it had everything.
@Suite(.needsPostgres) struct FailoverTests {
  private func item(_ number: Int, _ version: Int) -> AttributeMap {
    Sample.patient("p\(number)").with("version", .number(Number(version))).with("orderStatus", "S\(version % 3)")
  }

  /// How many changes the audit must have.
  private func statusChanges(_ api: FakeStreams) -> Int {
    let status = Array("orderStatus".utf8)
    return api.allRecords.count { $0.event == .modify && $0.oldImage?[status] != $0.newImage?[status] }
  }

  @Test(
    "A server that is set back to an earlier checkpoint gets everything after it again, whether or not connections were lost",
    arguments: [true, false])
  func setBack(losesConnections: Bool) async throws {
    let api = FakeStreams()
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    let sink = RunningSink(api, target, mapping: try Mapping.load("ris"))
    try await wait("a load that is done") { try connection.hasLoadedTable() }
    for number in 1...5 { api.write(item(number, 0)) }
    try await wait("a mirror that follows") { try connection.mirrors(api.items) }
    let earlier = try ServerState(connection)
    for number in 4...10 { api.write(item(number, 1)) }
    api.write(item(1, 1), isRemoval: true)
    try await wait("a mirror that follows") { try connection.mirrors(api.items) }
    try earlier.restore(on: connection, endingOthers: losesConnections)
    // Nothing is written any more: the sink has to find out by itself.
    try await wait("a mirror that is whole again") { try connection.mirrors(api.items) }
    #expect(try connection.query("SELECT count(*) FROM patient").integer(0, 0) == api.items.count)
    #expect(try connection.query("SELECT count(*) FROM billing_ledger_audit").integer(0, 0) == statusChanges(api))
    #expect(sink.metrics.rewinds.current > 0)
    #expect(try connection.query("SELECT count(*) FROM gantry_gaps").integer(0, 0) == 0)
    try await sink.stop()
  }

  @Test("Wherever a load, its readers and closing shards are when the server is set back, the mirror ends up equal")
  func setBackAnywhere() async throws {
    for seed in 1...12 as ClosedRange<UInt64> {
      var random = SeededRandom(seed: seed)
      let api = FakeStreams()
      for number in 0..<200 { api.write(item(number, 0)) }
      let target = try TestServer.shared.database()
      let connection = try Connection(target)
      let plan = SinkPlan(table: TestBench.table, target: target, mapping: try Mapping.load("ris"), owner: "setup")
      _ = try SinkSetup.prepare(plan, try await api.describe(table: TestBench.table), connection)
      let sink = RunningSink(api, target, mapping: plan.mapping)
      func change() {
        for _ in 0..<20 {
          api.write(item(Int(random.below(220)), Int(random.below(5))), isRemoval: random.chance(1, in: 6))
        }
      }
      try await Task.sleep(for: .milliseconds(Int(random.below(150))))
      let earlier = try ServerState(connection)
      change()
      if random.chance(1, in: 2) { api.split("s1") }
      change()
      try await Task.sleep(for: .milliseconds(Int(random.below(150))))
      try earlier.restore(on: connection, endingOthers: random.chance(1, in: 2))
      change()
      try await wait("a load that is done (seed \(seed))") { try connection.hasLoadedTable() }
      try await wait("a mirror that is equal (seed \(seed))") { try connection.mirrors(api.items) }
      #expect(try connection.query("SELECT count(*) FROM patient").integer(0, 0) == api.items.count, "seed \(seed)")
      #expect(
        try connection.query("SELECT count(*) FROM billing_ledger_audit").integer(0, 0) == statusChanges(api),
        "seed \(seed)")
      try await sink.stop()
    }
  }

  @Test("A load that waits for its readers ends, although the server forgets that the scan was done")
  func setBackWhileWaiting() async throws {
    let api = FakeStreams()
    api.write(item(0, 0))
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    let plan = SinkPlan(table: TestBench.table, target: target, mapping: try Mapping.load("ris"), owner: "setup")
    _ = try SinkSetup.prepare(plan, try await api.describe(table: TestBench.table), connection)
    try connection.script(
      """
      CREATE FUNCTION forget() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN OLD; END';
      CREATE TRIGGER forget BEFORE UPDATE ON gantry_loads FOR EACH ROW
        WHEN (NEW.state = 'waiting' AND NEW.lease_epoch = 1) EXECUTE FUNCTION forget()
      """)
    let sink = RunningSink(api, target, mapping: plan.mapping)
    try await wait("a load that is done") { try connection.hasLoadedTable() }
    #expect(try connection.mirrors(api.items))
    try await sink.stop()
  }

  @Test("A table of 100 stream shards is mirrored over a few connections") func manyShards() async throws {
    let api = FakeStreams()
    api.state.withLock { state in state.shards = (0..<100).map { FakeStreams.Shard(id: "s\($0)") } }
    for number in 0..<300 { api.write(item(number, 0)) }
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    let sink = RunningSink(api, target, mapping: try Mapping.load("ris")) { $0.pace = PollPace() }
    var most = 0
    func count() throws {
      let others = try connection.query(
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()")
      most = max(most, others.integer(0, 0)!)
    }
    try await wait("a load that is done") {
      try count()
      return try connection.hasLoadedTable()
    }
    for number in 0..<300 { api.write(item(number, 1)) }
    try await wait("a mirror that is equal") {
      try count()
      return try connection.mirrors(api.items)
    }
    #expect(try connection.query("SELECT count(*) FROM gantry_shards WHERE owner = 'one'").integer(0, 0) == 100)
    #expect((2...8).contains(most), "\(most) connections")
    try await sink.stop()
  }
}

/// All rows of a database at one moment.
struct ServerState {
  private let name: String
  private let tables: [(name: String, columns: String)]

  init(_ connection: Connection) throws {
    let name = "state\(UInt32.random(in: 0 ... .max))"
    self.name = name
    let rows = try connection.query(
      """
      SELECT table_name, string_agg(quote_ident(column_name), ', ' ORDER BY ordinal_position)
      FROM information_schema.columns JOIN information_schema.tables USING (table_schema, table_name)
      WHERE table_schema = 'public' AND table_type = 'BASE TABLE' AND is_generated = 'NEVER' GROUP BY 1 ORDER BY 1
      """)
    let tables = (0..<rows.count).map { (name: rows.text($0, 0)!, columns: rows.text($0, 1)!) }
    self.tables = tables
    try connection.transaction {
      try connection.query("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ")
      try connection.script("CREATE SCHEMA \(name)")
      for table in tables {
        try connection.script("CREATE TABLE \(name).\(table.name) AS SELECT \(table.columns) FROM public.\(table.name)")
      }
    }
  }

  /// - Parameter endingOthers: whether all other connections to the database end with it.
  func restore(on connection: Connection, endingOthers: Bool) throws {
    while true {
      do {
        return try restoreOnce(on: connection, endingOthers: endingOthers)
      } catch let error as PostgresError where error.isSerializationFailure {
        // The sink's locks and these were taken in different orders.
      }
    }
  }

  private func restoreOnce(on connection: Connection, endingOthers: Bool) throws {
    try connection.transaction {
      // Rows are put back as they were, in whatever order their foreign keys would want.
      try connection.query("SET LOCAL session_replication_role = replica")
      try connection.query("SET LOCAL lock_timeout = '60s'")
      try connection.script("TRUNCATE \(tables.map { "public.\($0.name)" }.joined(separator: ", "))")
      for table in tables {
        try connection.script(
          """
          INSERT INTO public.\(table.name) (\(table.columns)) OVERRIDING SYSTEM VALUE
          SELECT \(table.columns) FROM \(name).\(table.name)
          """)
      }
      if endingOthers {
        try connection.query(
          """
          SELECT pg_terminate_backend(pid) FROM pg_stat_activity
          WHERE datname = current_database() AND pid <> pg_backend_pid()
          """)
      }
    }
  }
}
