import Testing

@testable import PostgreSQL
@testable import Sink

/// Constraints, triggers and column types that users give to mapped tables.
@Suite(.needsPostgres) struct RefusedRowTests {
  private let positive: String = "ALTER TABLE ord ADD CONSTRAINT positive CHECK (total >= 0)"

  @Test("A parked row that is refused is a dead letter and a difference, until item or table changes")
  func parked() async throws {
    let shop = try ChangingShop(sql: positive)
    for order in ["O#a", "O#b", "O#c"] { try shop.write("C#1", order, ["total": "-1"]) }
    try shop.write("C#1", "O#good")
    try shop.write("C#1", "P")
    #expect(try shop.sweep() == 1 && shop.letters() == ["O#a", "O#b", "O#c"])
    #expect(try await shop.differences() == ["C#1 O#a", "C#1 O#b", "C#1 O#c"])
    #expect(try shop.retry() == DeadLetterRetry.Report(refused: 3))
    try shop.write("C#1", "O#a")
    try shop.write("C#1", "O#b", nil)
    #expect(try shop.sweep() == 0 && shop.letters() == ["O#c"])
    try shop.alter("ALTER TABLE ord DROP CONSTRAINT positive")
    #expect(try shop.retry() == DeadLetterRetry.Report(applied: 1))
    #expect(try shop.orders() == ["a", "c", "good"] && shop.letters() == [])
  }

  @Test("Refused parked rows do not starve the others") func starving() throws {
    let shop = try ChangingShop(sql: positive)
    try shop.write("C#1", "O#bad", ["total": "-1"])
    try shop.alter(
      """
      INSERT INTO gantry_parked SELECT int4send(n), target_table, n, waiting_id, waiting_table, waiting_key, columns,
        ARRAY[n::text, '1', '-1'] FROM gantry_parked, generate_series(1, \(Sweep.rowsMax)) n
      """)
    try shop.write("C#1", "O#good", ["total": String(repeating: "1", count: 30)])
    try shop.write("C#1", "P")
    #expect(try shop.sweep() + shop.sweep() == 1 && shop.orders() == ["good"])
  }

  @Test("Rows stop waiting when their foreign key is dropped") func droppedForeignKey() throws {
    let shop = try ChangingShop()
    try shop.write("C#1", "O#1")
    #expect(try shop.sweep() == 0)
    try shop.alter("ALTER TABLE ord DROP CONSTRAINT ord_cid_fkey")
    #expect(try shop.sweep() == 1 && shop.orders() == ["1"])
  }

  @Test("Whatever code a trigger raises, the record is a dead letter without the trigger's words") func raised() throws
  {
    let shop = try ChangingShop(
      sql: """
        CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          IF NEW.cid = 'broken' THEN EXECUTE 'SECRET'; END IF;
          RAISE 'SECRET' USING ERRCODE = NEW.cid; END $$;
        CREATE TRIGGER refuse BEFORE INSERT ON cust FOR EACH ROW EXECUTE FUNCTION refuse()
        """)
    let codes: [String] = ["08006", "0A000", "42501", "55000", "XX000"]
    for code in codes { try shop.write("C#\(code)", "P") }
    #expect(try shop.values("sql_state", "gantry_dead_letters WHERE reason NOT LIKE '%SECRET%'") == codes)
    let error = #expect(throws: PostgresError.self) { try shop.write("C#broken", "P") }
    #expect(error?.description.contains("SECRET") == false)
  }

  @Test("A refused deletion outlasts later letters of its item") func deletion() throws {
    let shop = try ChangingShop(ChangingShop.customers.replacing("part: c", with: "attribute: id"))
    try shop.write("C#1", "P", ["id": "a"])
    try shop.alter("CREATE TABLE visit (cid text REFERENCES cust); INSERT INTO visit VALUES ('a')")
    for values in [nil, [:], ["id": "b"]] as [[String: String]?] { try shop.write("C#1", "P", values) }
    try shop.alter("DROP TABLE visit")
    #expect(try shop.retry().applied == 1 && shop.values("cid", "cust") == ["b"])
  }

  @Test("Two items exchange values under a unique expression") func exchange() throws {
    let shop = try ChangingShop(sql: "CREATE UNIQUE INDEX ON cust (lower(email), length(cid)) WHERE email <> ''")
    for (customer, email) in [("C#1", "a"), ("C#2", "b"), ("C#1", "B"), ("C#2", "A")] {
      try shop.write(customer, "P", ["email": email])
    }
    #expect(try shop.retry().applied == 2 && shop.values("cid || email", "cust") == ["1B", "2A"])
  }

  @Test(
    "No column rounds a number, and what fits survives parking",
    arguments: [("real", "0.1", "1234567.89"), ("float8", "1e30", "9007199254740993"), ("money", "1000.5", "10.005")])
  func rounding(_ type: String, _ fitting: String, _ rounded: String) throws {
    let shop = try ChangingShop(sql: "ALTER TABLE ord ALTER total TYPE \(type)")
    try shop.write("C#1", "P")
    try shop.write("C#1", "O#fits", ["total": fitting])
    try shop.write("C#1", "O#rounded", ["total": rounded])
    try shop.write("C#1", "P", nil)
    try shop.write("C#1", "P")
    #expect(try shop.orders() == ["fits"] && shop.letters() == ["O#rounded"])
  }

  @Test(arguments: ["numeric(9, 2)", "real", "money"])
  func aTypeThatTheSinkHasNotNoticedRoundsNothing(type: String) throws {
    let shop = try ChangingShop()
    try shop.connection.script("ALTER TABLE ord ALTER total TYPE \(type)")
    try shop.write("C#1", "P")
    try shop.write("C#1", "O#1", ["total": "12345.67"])
    try shop.write("C#1", "O#2", ["total": "1.23456789012"])
    try shop.write("C#1", "O#3")
    #expect(try shop.orders() == ["1", "3"] && shop.letters() == ["O#2"])
  }
}
