import Items
import Testing

@testable import PostgreSQL
@testable import Sink
@testable import Streams

/// Whole sinks, whose mirrors are compared with their tables, mended, and filled by other mappings.
@Suite(.needsPostgres) struct VerificationTests {
  private func verify(_ api: FakeStreams, _ target: PostgresTarget) async throws -> VerificationReport {
    try await MirrorVerification(api: api, target: target, table: TestBench.table, residencyKey: nil).run()
  }

  @Test("Differences are named without values, and a load mends them while changes go on") func verifyAndReload()
    async throws
  {
    let api = FakeStreams()
    for number in 0..<60 {
      api.write(Sample.patient("p\(number)"))
      api.write(Sample.order("o\(number)", of: "p\(number)"))
    }
    api.write(Sample.order("waits", of: "nobody"))
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    let sink = RunningSink(api, target, mapping: try Mapping.load("ris"))
    try await wait("a load that is done") { try connection.hasLoadedTable() }
    let before = try await verify(api, target)
    #expect(before.isEqual && before.items == 121 && before.waiting == 1, "\(before.text)")

    try connection.script(
      """
      DELETE FROM radiology_order WHERE order_id = 'o1';
      UPDATE patient SET gender = 'SECRET', last_name = 'SECRET' WHERE patient_id = 'p2';
      UPDATE gantry_mirror SET attributes = '{}' WHERE pk = 'PATIENT#p3' AND sk = 'ORDER#o3';
      INSERT INTO patient VALUES ('stranger', 'm', 'a', 'b', '2000-01-01');
      INSERT INTO radiology_order VALUES ('strange', 'stranger', 'a', 'b');
      """)
    let report = try await verify(api, target)
    #expect(
      Set(report.differences.map { "\($0.table): \($0.key) \($0.what)" }) == [
        "radiology_order: PATIENT#p1 ORDER#o1 is missing", "gantry_mirror: PATIENT#p3 ORDER#o3 differs",
      ])
    #expect(
      report.edits.map { "\($0.table): \($0.key) \($0.what)" } == [
        "patient: PATIENT#p2 PATIENT#PROFILE differs in last_name, gender",
        "patient: stranger is a row without an item", "radiology_order: strange is a row without an item",
      ])
    let check: MirrorCheck = try await MirrorCheck.run(target, table: TestBench.table, api: api)
    #expect(check.differences.count == 5 && check.differences.contains("PATIENT#p1 ORDER#o1 in radiology_order"))
    #expect(!report.text.contains("SECRET") && !report.json.contains("SECRET"))
    #expect(try JSONValue(parsing: Array(report.json.utf8))["differenceCount"]?.integer == 2)

    let reload = try await MirrorReload.run(
      target, table: TestBench.table, removesStrangers: true, overwritesEdits: true)
    #expect(reload.removed == 2)
    for number in 0..<30 { api.write(Sample.patient("p\(number)").with("gender", "x")) }
    try await wait("a second load that is done") { try connection.hasLoadedTable() }
    try await wait("the changes") { try connection.rowCount("patient WHERE gender = 'x'") == 30 }
    let after = try await verify(api, target)
    #expect(after.isEqual && after.editCount == 0 && after.items == 121, "\(after.text)")
    try await sink.stop()
  }

  @Test(arguments: [false, true]) func aReloadSaysWhetherASinkRuns(overwritesEdits: Bool) async throws {
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    func hasSink() async throws -> Bool {
      let reload = try await MirrorReload.run(
        target, table: TestBench.table, removesStrangers: false, overwritesEdits: overwritesEdits)
      return reload.hasSink
    }
    let sink = RunningSink(FakeStreams(), target, mapping: .none)
    try await wait("a load that is done") { try connection.hasLoadedTable() }
    // On a busy machine the heartbeat may lapse for a moment.
    try await wait("a reload that sees the sink") { try await hasSink() }
    try await sink.stop()
    #expect(try await !hasSink())
  }

  private static let short = """
    tables:
      - table: person
        pk: PATIENT#{id}
        sk: PATIENT#PROFILE
        key: person_id
        columns:
          - {name: person_id, part: id}

    """

  @Test("Items that were there before a mapping, or before its change, become its rows") func newMapping() async throws
  {
    let api = FakeStreams()
    for number in 0..<30 { api.write(Sample.patient("p\(number)")) }
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    try connection.script("CREATE TABLE person (person_id text PRIMARY KEY, mrn text)")
    let longer = Self.short + "      - {name: mrn, attribute: mrn}\n"
    for (mapping, condition) in [
      (Mapping.none, "false"), (try Mapping.parse(Self.short, file: "a"), "mrn IS NULL"),
      (try Mapping.parse(longer, file: "b"), "mrn IS NOT NULL"),
    ] {
      let sink = RunningSink(api, target, mapping: mapping)
      if mapping.tables.isEmpty {
        try await wait("a load that is done") { try connection.hasLoadedTable() }
      } else {
        try await wait("rows of all items where \(condition)") {
          try connection.query("SELECT count(*) FROM person WHERE \(condition)").integer(0, 0) == 30
        }
      }
      try await sink.stop()
    }
  }

  @Test func aDrillsCheckAppliesTheRulesOfTheMapping() async throws {
    let api: FakeStreams = FakeStreams()
    api.write(Sample.patient("1"))
    let target: PostgresTarget = try TestServer.shared.database()
    let connection: Connection = try Connection(target)
    try connection.script("CREATE TABLE person (person_id text PRIMARY KEY)")
    let text: String = "residency: [{attribute: mrn, rule: drop}]\n" + Self.short
    let sink: RunningSink = RunningSink(api, target, mapping: try Mapping.parse(text, file: "a"))
    try await wait("a load that is done") { try connection.hasLoadedTable() }
    let check: MirrorCheck = try await MirrorCheck.run(target, table: TestBench.table, api: api)
    #expect(check == MirrorCheck(items: 1, mirrored: 1, differences: []))
    try await sink.stop()
  }

  @Test("A column that is widened and one that is refused meanwhile: definitions are read again by themselves")
  func changedDefinitions() async throws {
    let api = FakeStreams()
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    let sink = RunningSink(api, target, mapping: try Mapping.load("ris"))
    try await wait("a load that is done") { try connection.hasLoadedTable() }
    api.write(Sample.patient("1").with("gender", String(repeating: "x", count: 30)))
    try await wait("a dead letter") { try connection.query("SELECT 1 FROM gantry_dead_letters").count == 1 }
    let check = try await MirrorCheck.run(target, table: TestBench.table, api: api)
    #expect(!check.isEqual && check.refused == 1)
    try connection.script("ALTER TABLE patient ALTER COLUMN gender TYPE varchar(40)")
    try await wait("a row after all") { try connection.query("SELECT 1 FROM patient").count == 1 }
    try await wait("no dead letter") { try connection.query("SELECT 1 FROM gantry_dead_letters").count == 0 }
    try await sink.stop()
  }

  @Test("A foreign key and a required column that are added while the sink runs count from then on")
  func addedConstraints() async throws {
    let mapping = try Mapping.parse(
      """
      tables:
        - {table: ward, pk: "WARD#{id}", key: id, columns: [{name: id, part: id}]}
        - {table: bed, pk: "BED#{id}", key: id, columns: [{name: id, part: id}, {name: ward, attribute: ward}]}
      """, file: "wards.yaml")
    func item(_ key: String, ward: String? = nil) -> AttributeMap {
      AttributeMap(["PK": key, "SK": "x", "ward": ward ?? "none"])
    }
    let api = FakeStreams()
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    try connection.script("CREATE TABLE ward (id text PRIMARY KEY); CREATE TABLE bed (id text PRIMARY KEY, ward text)")
    let sink = RunningSink(api, target, mapping: mapping)
    try await wait("a load that is done") { try connection.hasLoadedTable() }
    try connection.script("ALTER TABLE bed ADD FOREIGN KEY (ward) REFERENCES ward")
    api.write(item("BED#1", ward: "w"))
    try await wait("a row that waits") { try connection.query("SELECT 1 FROM gantry_parked").count == 1 }
    api.write(item("WARD#w"))
    try await wait("its parent") { try connection.query("SELECT 1 FROM bed WHERE ward = 'w'").count == 1 }
    try connection.script("ALTER TABLE ward ADD COLUMN floor integer; UPDATE ward SET floor = 1")
    try connection.script("ALTER TABLE ward ALTER COLUMN floor SET NOT NULL")
    api.write(item("WARD#v"))
    try await wait("a dead letter") { try connection.query("SELECT 1 FROM gantry_dead_letters").count == 1 }
    try connection.script("ALTER TABLE ward ALTER COLUMN floor SET DEFAULT 0")
    try await wait("a row after all") { try connection.query("SELECT 1 FROM ward WHERE id = 'v'").count == 1 }
    try await sink.stop()
  }
}

/// Two tables whose sinks fill tables of one database, with a foreign key between them.
@Suite(.needsPostgres) struct NeighbourTests {
  private static func mapping(_ table: String, _ columns: String) throws -> Mapping {
    try Mapping.parse(
      """
      tables:
        - {table: \(table), pk: "{id}", sk: x, key: id, columns: [{name: id, part: id}\(columns)]}
      """, file: "\(table).yaml")
  }

  @Test("Rows wait for parents that another sink brings, and again when it takes them away") func parents() throws {
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    try connection.script(
      """
      CREATE TABLE customer (id text PRIMARY KEY);
      CREATE TABLE orders (id text PRIMARY KEY, customer text NOT NULL REFERENCES customer);
      """)
    let mappings = [
      "customers": try Self.mapping("customer", ""),
      "orders": try Self.mapping("orders", ", {name: customer, attribute: customer}"),
    ]
    func prepare(_ name: String) throws -> Applier {
      let shape = TableShape(name: name, partitionKey: "PK", sortKey: "SK")
      let plan = SinkPlan(table: name, target: target, mapping: mappings[name]!, owner: name)
      return Applier(shape: shape, schema: try SinkSetup.prepare(plan, TableFacts(shape: shape), connection))
    }
    _ = try prepare("customers")
    let appliers = ["orders": try prepare("orders"), "customers": try prepare("customers")]
    func apply(_ name: String, _ record: ReceivedRecord) throws -> ApplyOutcome {
      let applier = appliers[name]!
      let reader = RecordReader(shape: applier.shape, residency: .none, stream: name)
      _ = try ShardTable(connection: connection, table: name).update(name, [StreamShard(id: "s")])
      let place = BatchPlace(
        stream: name, shard: "s",
        fence: { _ in Statement("SELECT 1 FROM gantry_tables WHERE table_name = $1", [.text(name)]) })
      return try applier.apply([reader.entry(record)], from: place, on: connection)
    }
    func count(_ table: String) throws -> Int { try connection.query("SELECT 1 FROM \(table)").count }

    let order = AttributeMap(["PK": "o", "SK": "x", "customer": "c"])
    let customer = AttributeMap(["PK": "c", "SK": "x"])
    #expect(try apply("orders", ReceivedRecord(1, old: nil, new: order)).parked == 1)
    #expect(try apply("customers", ReceivedRecord(1, old: nil, new: customer)).unparked == 1)
    #expect(try count("orders") == 1)
    _ = try apply("customers", ReceivedRecord(2, old: customer, new: nil))
    #expect(try count("orders") == 0 && count("customer") == 0 && count("gantry_parked") == 1)
    _ = try apply("customers", ReceivedRecord(3, old: nil, new: customer))
    #expect(try count("orders") == 1 && count("gantry_dead_letters") == 0)
  }
}
