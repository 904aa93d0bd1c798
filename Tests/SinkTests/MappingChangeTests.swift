import Testing

@testable import PostgreSQL
@testable import Sink

/// Mappings and tables change while rows are placed, parked and refused.
@Suite(.needsPostgres) struct MappingChangeTests {
  private func filled(_ orders: [String]) throws -> ChangingShop {
    let shop = try ChangingShop(sql: "UPDATE gantry_tables SET loaded_at = now()")
    try shop.write("C#1", "P")
    for order in orders { try shop.write("C#1", "O#\(order)") }
    return shop
  }

  @Test("Rows stay when their key gets another type, and back") func keyType() async throws {
    let shop = try filled(["007", "008", "10"])
    try shop.write("C#2", "O#011")
    try shop.start(ChangingShop.numbered)
    try shop.write("C#1", "O#008", nil)
    try shop.write("C#2", "P")
    try await shop.load()
    #expect(try shop.orders() == ["7", "10", "11"])
    try shop.start(ChangingShop.all)
    try await shop.load()
    #expect(try shop.orders() == ["007", "011", "10"])
  }

  @Test("Keys that the new type cannot hold or tell apart leave nothing behind") func unfitKeys() async throws {
    let shop = try filled(["1", "01", "02", "002", "abc"])
    try shop.connection.script("DROP TABLE ord")
    try shop.start(ChangingShop.numbered)
    try await shop.load()
    #expect(try await shop.differences() == ["C#1 O#abc"])
    try shop.write("C#1", "O#abc", nil)
    #expect(try shop.orders() == ["1", "2"] && shop.letters() == [])
  }

  @Test("A sink whose mapping was replaced writes nothing, does not restore it, and ends") func replaced() async throws
  {
    let shop = try ChangingShop(ChangingShop.customers)
    let (old, sink) = (shop.schema, RunningSink(shop.api, shop.target, mapping: shop.mapping))
    defer { sink.task.cancel() }
    try await wait("a load") { try !shop.isLoadDue }
    try shop.start(ChangingShop.all)
    shop.schema = old
    try #require(throws: SinkError.self) { try shop.write("C#1", "O#1") }
    #expect(throws: SinkError.self) { try shop.start(ChangingShop.customers, isStart: false) }
    await #expect(throws: SinkError.self) { try await sink.task.value }
  }

  @Test("A dropped table is filled again, at a start and while the sink runs") func droppedTable() async throws {
    let shop = try filled(["1"])
    try shop.connection.script("DROP TABLE ord")
    try shop.start(ChangingShop.all)
    try #require(try shop.isLoadDue)
    let sink = RunningSink(shop.api, shop.target, mapping: shop.mapping)
    try await wait("a load") { try !shop.isLoadDue }
    #expect(try shop.orders() == ["1"])
    try shop.alter("ALTER TABLE ord RENAME TO old; CREATE TABLE ord (LIKE old INCLUDING ALL)")
    try await wait("the row") { try shop.orders() == ["1"] }
    try await sink.stop()
  }

  @Test("A table that returns to the mapping loses the rows of deleted items, and no others") func returned()
    async throws
  {
    let shop = try filled(["gone", "held", "stays"])
    try shop.write("C#2", "O#parked")
    try shop.alter(
      "INSERT INTO ord VALUES ('own'); CREATE TABLE note (o text REFERENCES ord); INSERT INTO note VALUES ('held')")
    try shop.start(ChangingShop.customers)
    for (pk, sk) in [("C#1", "O#gone"), ("C#1", "O#held"), ("C#2", "O#parked")] { try shop.write(pk, sk, nil) }
    try shop.start(ChangingShop.all)
    try shop.write("C#2", "P")
    try await shop.load()
    #expect(try shop.orders() == ["held", "own", "stays"])
    try shop.alter("DROP TABLE note")
    #expect(try shop.retry().applied == 1 && shop.orders() == ["own", "stays"])
  }

  @Test("A mapping that is refused changes nothing") func refused() throws {
    let shop = try filled(["007"])
    for (old, new) in [("key: cid", "key: email"), ("table: ord", "table: " + String(repeating: "x", count: 64))] {
      #expect(throws: SinkError.self) { try shop.start(ChangingShop.numbered.replacing(old, with: new)) }
      #expect(try shop.values("mapping", "gantry_tables") == [ChangingShop.all])
      #expect(try !shop.isLoadDue && shop.orders() == ["007"])
    }
  }

  @Test("A load does not double letters, and a new residency rule reaches them") func letters() async throws {
    let shop = try ChangingShop()
    try shop.write("C#1", "O#1", ["total": "x", "email": "SECRET"])
    try await shop.load()
    #expect(try shop.letters() == ["O#1"])
    try shop.write("C#1", "O#1", ["total": "y", "email": "SECRET"])
    try shop.start("residency: [{attribute: email, rule: drop}]\n" + ChangingShop.all)
    try await shop.load()
    #expect(try shop.values("position('SECRET' in image)", "gantry_dead_letters") == ["0"])
  }

  @Test("Residency rules are lifted only by a mapping that mentions them") func liftedRules() async throws {
    let hiding: String = "residency: [{attribute: email, rule: drop}]\n" + ChangingShop.all
    let shop: ChangingShop = try ChangingShop(hiding)
    let forgetful: RunningSink = RunningSink(shop.api, shop.target, mapping: Mapping.none)
    let forgotten: SinkError? = await #expect(throws: SinkError.self) { try await forgetful.task.value }
    #expect(forgotten?.description.contains("hides email, but no mapping was given") == true)
    let other: SinkError? = #expect(throws: SinkError.self) { try shop.start(ChangingShop.all) }
    #expect(other?.description.contains("shop.yaml has no key 'residency'") == true)
    #expect(try shop.values("mapping", "gantry_tables") == [hiding])

    let masking: Mapping = try Mapping.parse("residency: [{attribute: email, rule: mask, keep: 9}]", file: "")
    #expect(LiftedRules(from: hiding, to: masking).attributes == ["email"])
    #expect(LiftedRules(from: masking.text, to: shop.mapping).attributes == [])
    #expect(throws: SinkError.self) {
      try LiftedRules(from: "newKey: 1\n" + hiding, to: Mapping.none).check(table: "t")
    }

    try shop.start("residency: []\n" + ChangingShop.all)
    #expect(LiftedRules(from: hiding, to: shop.mapping).attributes == ["email"])
    try shop.start(ChangingShop.all)
  }
}
