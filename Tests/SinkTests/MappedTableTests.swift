import Items
import Testing

@testable import PostgreSQL
@testable import Sink
@testable import Streams

/// A shop: customers with their orders, and the articles of orders.
private let shop = """
  tables:
    - table: lines
      pk: "{customer_id}"
      sk: ORDER#{order_id}#LINE#{line}
      key: line_id
      columns:
        - {name: line_id, attribute: lineId}
        - {name: order_id, part: order_id}
        - {name: amount, attribute: amount, type: integer}
    - table: orders
      pk: "{customer_id}"
      sk: ORDER#{order_id}
      key: order_id
      columns:
        - {name: order_id, part: order_id}
        - {name: customer_id, part: customer_id}
        - {name: total, attribute: total, type: number}
        - {name: paid_at, attribute: paidAt, type: timestamp}
    - table: customer
      pk: "{customer_id}"
      sk: PROFILE
      key: customer_id
      columns:
        - {name: customer_id, part: customer_id}
        - {name: details, attribute: details, type: json}

  """

@Suite struct ImpliedSchemaTests {
  @Test("A mapping implies its tables: types, keys, and foreign keys by name, type and origin") func statements() throws
  {
    let implied = ImpliedSchema(try Mapping.parse(shop, file: "shop.yaml").tables)
    #expect(implied.parentsFirst.map { implied.tables[$0].table } == ["customer", "orders", "lines"])
    #expect(
      implied.creation(of: 1)
        == """
        CREATE TABLE "orders" ("order_id" text PRIMARY KEY, "customer_id" text REFERENCES "customer" ("customer_id"), \
        "total" numeric, "paid_at" timestamptz);
        """)
    #expect(implied.indexes(of: 0) == ["CREATE INDEX ON \"lines\" (\"order_id\");"])
  }

  @Test("The foreign keys of the radiology tables are those that their mapping implies") func radiology() throws {
    let implied = ImpliedSchema(try Mapping.load("ris").tables.filter { !ImagingSchema.tableNames.contains($0.table) })
    let keys = implied.foreignKeys.enumerated().flatMap { table, keys in
      keys.map { "\(implied.tables[table].table)-\(implied.tables[$0.parent].table)" }
    }
    #expect(
      keys == [
        "radiology_order-patient", "radiology_report-radiology_order", "billing_ledger-radiology_order",
        "billing_ledger-patient",
      ])
  }

  @Test("Tables that repeat each other's keys form no circle, and a name that two tables have for a key refers to none")
  func circles() throws {
    func table(_ name: String, key: String, _ other: String) -> String {
      "  - {table: \(name), pk: 'x#{y}', key: \(key), columns: [{name: \(key), attribute: \(key)}, {name: \(other), "
        + "attribute: \(other)}]}\n"
    }
    let pair = ImpliedSchema(
      try Mapping.parse("tables:\n" + table("a", key: "a_id", "b_id") + table("b", key: "b_id", "a_id"), file: "m")
        .tables)
    #expect(pair.foreignKeys.map(\.count) == [1, 0] && pair.parentsFirst == [1, 0])
    let twins = ImpliedSchema(
      try Mapping.parse(
        "tables:\n" + table("a", key: "id", "x") + table("b", key: "id", "x") + table("c", key: "c_id", "id"), file: "m"
      ).tables)
    #expect(twins.foreignKeys.joined().isEmpty)
  }
}

@Suite(.needsPostgres) struct MappedTableTests {
  private static let facts = TableFacts(shape: TableShape(name: "shop", partitionKey: "id", sortKey: "part"))

  private func prepare(
    _ mapping: String, _ connection: Connection, _ target: PostgresTarget, creates: Bool = true
  ) throws -> TargetSchema {
    var plan = SinkPlan(
      table: "shop", target: target, mapping: try Mapping.parse(mapping, file: "shop.yaml"), owner: "tester")
    plan.createsTables = creates
    return try SinkSetup.prepare(plan, Self.facts, connection)
  }

  private func texts(_ sql: String, _ connection: Connection) throws -> [String] {
    let rows = try connection.query(sql)
    return (0..<rows.count).map { rows.text($0, 0) ?? "NULL" }
  }

  @Test("Tables that are missing are made once, parents first, or their statement is told") func made() throws {
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    do {
      _ = try prepare(shop, connection, target, creates: false)
      Issue.record("tables that are not there were found")
    } catch let error as SinkError {
      #expect(error.description.contains("shop.yaml:2: the database has no table \"lines\""))
      #expect(error.description.contains("CREATE TABLE \"lines\" (\"line_id\" text PRIMARY KEY"))
    }
    let schema = try prepare(shop, connection, target)
    #expect(schema.tables.map(\.name) == ["customer", "orders", "lines"])
    #expect(schema.tables.map(\.foreignKeys.count) == [0, 1, 1])
    #expect(try prepare(shop, connection, target).tables.count == 3)
    #expect(try prepare(shop, connection, target, creates: false).tables.count == 3)
  }

  @Test("A table follows its mapping where the sink made it, and is left alone where somebody else did") func adapted()
    throws
  {
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    _ = try prepare(shop, connection, target)
    try connection.script("INSERT INTO customer VALUES ('c'); INSERT INTO orders VALUES ('o', 'c', 12.50)")
    let changed = shop.replacing("total, type: number", with: "total")
      .replacing("- {name: paid_at", with: "- {name: note, attribute: note}\n      - {name: paid_at")
    _ = try prepare(changed, connection, target)
    #expect(try texts("SELECT total || coalesce(note, '-') FROM orders", connection) == ["12.50-"])
    try connection.script("COMMENT ON TABLE orders IS NULL")
    #expect(throws: SinkError.self) { try prepare(changed.replacing("note,", with: "remark,"), connection, target) }
  }

  @Test("A mapping that was changed is due for a load: items that were mirrored before become its rows") func reload()
    throws
  {
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    _ = try prepare(shop, connection, target)
    let loads = LoadTable(connection: connection, table: "shop")
    try connection.script("UPDATE gantry_tables SET loaded_at = now()")
    #expect(try !loads.isDue())
    _ = try prepare(shop, connection, target)
    #expect(try !loads.isDue())
    _ = try prepare(shop.replacing("PROFILE", with: "PROFIL"), connection, target)
    #expect(try loads.isDue())
  }

  @Test("Items with numbers for keys become rows; a pattern for a sort key that a table lacks is refused") func keys()
    throws
  {
    let text = """
      tables:
        - {table: orders, pk: "{id}", sk: "{number}", key: id, columns: [{name: id, part: id, type: integer}]}
      """
    let mapping = try Mapping.parse(text, file: "n.yaml")
    let shape = TableShape(name: "shop", partitionKey: "id", sortKey: "number")
    let item = AttributeMap().with("id", .number(Number(7))).with("number", .number(Number(12)))
    #expect(mapping.tables[0].parts(item, of: shape) == [Array("7".utf8), Array("12".utf8)])
    #expect(throws: SinkError.self) { try mapping.check(TableShape(name: "shop", partitionKey: "id")) }
    try mapping.check(shape)
  }
}
