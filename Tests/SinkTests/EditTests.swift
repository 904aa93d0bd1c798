import Items
import Synchronization
import Testing

@testable import PostgreSQL
@testable import Sink
@testable import Streams

/// What users write by SQL stays.
@Suite(.needsPostgres) struct EditTests {
  /// The order's item has the total 1, and its row 5.
  private func edited() throws -> ChangingShop {
    let shop = try ChangingShop(sql: "ALTER TABLE ord ADD note text")
    for customer in ["C#1", "C#2"] { try shop.write(customer, "P") }
    try shop.write("C#1", "O#1", ["total": "1"])
    try shop.alter("UPDATE ord SET total = 5, note = 'mine'")
    return shop
  }

  private func rows(_ shop: ChangingShop) throws -> [String] { try shop.values("ord::text", "ord") }

  @Test func everyKindOfValueIsRecognisedInTheMirror() throws {
    let number = try Number(parsing: Array("-1.5e-30".utf8))
    let nested = AttributeValue.map(AttributeMap(["long name": "\0␀0", "z": ""]).with("n", .numberSet([number])))
    let values: [(ColumnType, AttributeValue)] = [
      (.text, .text("\0␀")), (.text, nested), (.json, nested), (.json, .null), (.text, .null),
      (.number, .number(number)),
      (.binary, .binary([0, 255])), (.text, .binarySet([[1]])), (.boolean, .bool(true)), (.integer, .text("007")),
      (.date, .text("2026-01-02T23:00:00-05:00")), (.timestamp, .number(Number(1_700_000_000))),
    ]
    let columns = values.indices.map { "{name: c\($0), attribute: a\($0), type: \(values[$0].0.rawValue)}" }
    let shop = try ChangingShop(
      "tables: [{table: t, pk: '{k}', key: k, columns: [{name: k, part: k}, \(columns.joined(separator: ", "))]}]")
    let item = values.indices.reduce(AttributeMap(["PK": "\0", "SK": "x"])) { $0.with("a\($1)", values[$1].1) }
    try shop.write(item)
    try shop.alter("UPDATE t SET " + values.indices.map { "c\($0) = NULL" }.joined(separator: ", "))
    let expected = try shop.values("t::text", "t")
    try shop.write(item.with("other", "x"))
    try shop.write(item, isRemoval: true)
    try shop.write(item.with("SK", "moved"))
    #expect(try expected.count == 1 && shop.values("t::text", "t") == expected && shop.letters() == [])
  }

  @Test func anEditOutlastsRefusalsAndOtherMappings() async throws {
    let shop = try edited()
    for total in ["no number", "1"] { try shop.write("C#1", "O#1", ["total": total]) }
    let wider = ChangingShop.numbered.replacing("number}", with: "number, default: 0}, {name: note, attribute: note}")
    try shop.write("C#1", "O#2")
    for mapping in [ChangingShop.customers, ChangingShop.all, wider] {
      try shop.start(mapping)
      try await shop.load()
    }
    #expect(try rows(shop) == ["(1,1,5,mine)", "(2,1,0,)"] && shop.connection.rowCount("gantry_pinned_bases") == 0)
  }

  @Test func theDefaultOfANewlyMappedColumnFillsOnlyEmptyRows() async throws {
    let shop = try edited()
    try shop.write("C#1", "O#2")
    try shop.write("C#1", "O#3", ["note": "item"])
    try shop.write("C#2", "O#4")
    try shop.alter("UPDATE ord SET note = 'mine' WHERE oid IN ('3', '4')")
    try shop.write("C#2", "P", nil)
    try shop.start(
      ChangingShop.all.replacing("number}", with: "number}, {name: note, attribute: note, default: usual}"))
    try await shop.load()
    try shop.write("C#2", "P")
    #expect(try rows(shop) == ["(1,1,5,mine)", "(2,1,,usual)", "(3,1,,item)", "(4,2,,mine)"])
  }

  @Test(arguments: [true, false]) func aColumnIsMappedWhileItsItemIsRefusedOrMoves(isRefused: Bool) throws {
    let shop = try edited()
    try shop.alter("UPDATE ord SET total = 1")
    try shop.write("C#1", "O#1", isRefused ? ["total": "no number"] : nil)
    try shop.start(ChangingShop.all.replacing("number}", with: "number}, {name: note, attribute: note}"))
    try shop.write(isRefused ? "C#1" : "C#2", "O#1", ["total": "1"])
    #expect(try shop.values("note", "ord") == ["mine"])
  }

  @Test(arguments: [
    ("text[] DEFAULT '{}'", true), ("text[] DEFAULT ARRAY[]::text[]", true), (#""State" DEFAULT 'OPEN'"#, true),
    ("varchar(5) DEFAULT NULL", true), ("float8 DEFAULT 0::float8", true), ("date DEFAULT CURRENT_DATE", false),
    ("text DEFAULT 'at ' || now()", false),
  ])
  func aConstantDefaultIsToldFromAnEdit(definition: String, isConstant: Bool) throws {
    let shop = try ChangingShop(sql: #"CREATE TYPE "State" AS ENUM ('OPEN'); ALTER TABLE ord ADD own \#(definition)"#)
    let orders = try #require(shop.schema.tables.first { $0.name == "ord" })
    try shop.connection.transaction {
      let own = try LiveTable(table: orders, connection: shop.connection).valueColumns().first { $0.name == "own" }
      #expect((own?.defaultText != nil) == isConstant)
    }
  }

  @Test func aRefusedChangeArrivesWithItsRetry() throws {
    let shop = try edited()
    try shop.alter("ALTER TABLE ord ADD CONSTRAINT small CHECK (total < 9)")
    try shop.write("C#1", "O#1", ["total": "9"])
    try shop.alter("ALTER TABLE ord DROP CONSTRAINT small")
    #expect(try shop.retry().applied == 1 && rows(shop) == ["(1,1,9,mine)"])
  }

  @Test func onlyEditsOutlastADeletionAndOnlyForAWhile() throws {
    let shop = try edited()
    try shop.write("C#1", "O#2", ["total": "2"])
    for order in ["O#1", "O#2"] { try shop.write("C#1", order, nil) }
    for (age, keys) in [(0, ["1"]), (9, [])] {
      try shop.alter(
        "UPDATE gantry_tables SET loaded_at = now(); UPDATE gantry_pinned_bases SET pinned_at = now() - interval '\(age) days'"
      )
      _ = try shop.sweep()
      for store in ["gantry_kept_values", "gantry_pinned_bases"] {
        #expect(try shop.values("target_key", store) == keys)
      }
    }
  }

  @Test func aUsersRowDoesNotGiveWayToAUniqueValue() throws {
    let shop = try ChangingShop(sql: "ALTER TABLE cust ADD UNIQUE (email); INSERT INTO cust VALUES ('own', 'a')")
    try shop.write("C#1", "P", ["email": "a"])
    #expect(try shop.retry().refused == 1 && shop.values("cid", "cust") == ["own"])
  }

  @Test func editsFromBeforeTheMigrationStay() async throws {
    let shop = try edited()
    try shop.write("C#2", "O#2", ["total": "2"])
    try shop.alter("UPDATE ord SET total = 6, note = 'parked' WHERE oid = '2'")
    try shop.write("C#2", "P", nil)
    // Migration 10 had the edit of a parked row only in gantry_parked.
    try shop.alter(
      """
      DELETE FROM gantry_migrations WHERE version = 11; DROP TABLE gantry_pinned_bases, gantry_former_items;
      ALTER TABLE gantry_tables DROP rebound_as_of, DROP rebound_generation, DROP rebound_allows_empty;
      UPDATE gantry_kept_values SET row_values = row_values - 'total'
      """)
    try FormerRows(connection: shop.connection, table: TestBench.table).remember("former")
    try await shop.load()
    try shop.write("C#2", "P")
    #expect(try rows(shop) == ["(1,1,5,mine)", "(2,2,6,parked)"])
  }

  @Test(arguments: [("bigserial", "7"), ("timestamptz DEFAULT now()", "'2020-01-01'")])
  func anEditOfAComputedDefaultKeepsARowWithoutItsItem(definition: String, value: String) async throws {
    let shop = try ChangingShop(sql: "ALTER TABLE ord ADD own \(definition)")
    try shop.write("C#1", "P")
    try shop.write("C#1", "O#lost")
    try await shop.load()
    try shop.alter("UPDATE ord SET own = \(value)")
    shop.api.remake()
    shop.api.write(AttributeMap(["PK": "C#1", "SK": "P"]))
    try await TableBinding.release(TestBench.table, shop.target)
    try await shop.load()
    #expect(try shop.values("sk", "gantry_former_items WHERE is_missing") == ["O#lost"])
    #expect(try shop.values("oid", "ord WHERE own = \(value)") == ["lost"])
  }

  @Test(arguments: [true, false]) func aRestoredTableTakesOver(isMirrorAhead: Bool) async throws {
    let shop = try edited()
    for order in ["O#lost", "O#noted", "O#touched", "O#changed"] { try shop.write("C#1", order, ["total": "1"]) }
    try await shop.load()
    try shop.alter(
      """
      INSERT INTO ord VALUES ('own', '2'); UPDATE ord SET note = 'mine' WHERE oid = 'noted';
      UPDATE ord SET total = 5 WHERE oid IN ('touched', 'changed')
      """)
    shop.api.remake()
    shop.api.write(AttributeMap(["PK": "unmapped", "SK": "x"]))
    try await TableBinding.release(TestBench.table, shop.target, asOfMs: isMirrorAhead ? 0 : 99_000_000_000_000)
    let refused = RunningSink(shop.api, shop.target, mapping: shop.mapping)
    let error = await #expect(throws: SinkError.self) { try await refused.task.value }
    #expect(error?.description.contains("--allow-empty") == true)

    let order = AttributeMap(["PK": "C#1", "total": "2"])
    shop.api.write(AttributeMap(["PK": "C#1", "SK": "P"]))
    for key in ["O#1", "O#touched", "O#changed"] { shop.api.write(order.with("SK", key)) }
    shop.api.state.withLock { $0.shards[0].records = [] }
    shop.api.write(order.with("SK", "O#touched").with("other", "x"))
    shop.api.write(order.with("SK", "O#changed").with("total", "3"))
    try await shop.load()
    let expected =
      isMirrorAhead
      ? ["(1,1,5,mine)", "(changed,1,3,)", "(noted,1,1,mine)", "(own,2,,)", "(touched,1,5,)"]
      : ["(1,1,2,mine)", "(changed,1,3,)", "(own,2,,)", "(touched,1,2,)"]
    #expect(try rows(shop) == expected)
    #expect(try shop.values("sk", "gantry_former_items WHERE is_missing") == ["O#lost", "O#noted", "P"])
    #expect(try await TableBinding.formerItems(TestBench.table, shop.target) == 6)
    #expect(try await MirrorVerification(api: shop.api, target: shop.target, table: TestBench.table).run().isEqual)
  }
}
