import Testing

@testable import PostgreSQL
@testable import Sink

/// A user's `ON DELETE` action runs when an item is deleted, but not when its row only leaves for a while.
@Suite(.needsPostgres) struct DeleteActionTests {
  private func remarked(_ action: String = "CASCADE") throws -> ChangingShop {
    let shop = try ChangingShop()
    try shop.write("C#1", "P")
    try shop.write("C#1", "O#1")
    try shop.connection.script(
      #"CREATE TABLE "Remark" (oid text REFERENCES ord ON DELETE \#(action)); INSERT INTO "Remark" VALUES ('1')"#)
    return shop
  }

  @Test(arguments: ["CASCADE", "SET NULL", "SET DEFAULT"]) func parkingWaitsForTheUsersRows(action: String) throws {
    let shop = try remarked(action)
    try shop.write("C#1", "P", nil)
    #expect(try shop.values("oid", #""Remark""#) == ["1"])
    #expect(try shop.values("reason ~ 'Remark_oid_fkey' AND retry_at IS NOT NULL", "gantry_dead_letters") == ["t"])
    try shop.connection.script(#"DELETE FROM "Remark""#)
    #expect(try shop.retry().applied == 1 && shop.orders() == [] && shop.values("cid", "cust") == [])
  }

  @Test func deletingTheItemRunsTheAction() throws {
    let shop = try remarked()
    try shop.write("C#1", "O#1", nil)
    #expect(try shop.retry().applied == 1)
    #expect(try shop.values("oid", #""Remark""#) == [] && shop.letters() == [])
  }

  @Test(arguments: ["CASCADE", "SET NULL"]) func anUnnoticedActionSparesMappedRows(action: String) throws {
    let shop = try ChangingShop(sql: "ALTER TABLE ord DROP CONSTRAINT ord_cid_fkey, ALTER cid DROP NOT NULL")
    try shop.write("C#1", "P")
    try shop.write("C#1", "O#1")
    try shop.connection.script("ALTER TABLE ord ADD FOREIGN KEY (cid) REFERENCES cust ON DELETE \(action)")
    try shop.write("C#1", "P", nil)
    #expect(try shop.values("cid", "ord") == ["1"] && shop.letters() == ["P"])
    try shop.alter("")
    #expect(try shop.retry().applied == 1 && shop.orders() == [])
    try shop.write("C#1", "P")
    #expect(try shop.orders() == ["1"])
  }

  @Test func rowsThatTheSinkCannotSeeStay() throws {
    let shop = try remarked()
    try shop.connection.script(
      """
      ALTER TABLE "Remark" ENABLE ROW LEVEL SECURITY;
      GRANT SELECT ON ALL TABLES IN SCHEMA public TO pg_write_all_data; SET ROLE pg_write_all_data
      """)
    try shop.write("C#1", "P", nil)
    #expect(try shop.orders() == ["1"] && shop.letters() == ["P"])
  }

  @Test func anExchangeOfUniqueValuesParksMappedRowsAndSparesOthers() throws {
    let shop = try ChangingShop(
      sql: """
        ALTER TABLE cust ADD UNIQUE (email); CREATE TABLE own (cid text REFERENCES cust ON DELETE CASCADE);
        ALTER TABLE ord DROP CONSTRAINT ord_cid_fkey, ADD FOREIGN KEY (cid) REFERENCES cust ON DELETE CASCADE
        """)
    for (customer, email) in [(1, "a"), (2, "b"), (1, "b"), (2, "a")] {
      try shop.write("C#\(customer)", "P", ["email": email])
      try shop.write("C#\(customer)", "O#\(customer)")
    }
    try shop.alter("INSERT INTO own SELECT cid FROM cust")
    #expect(try shop.retry().refused == 2 && shop.values("cid", "own") == ["1", "2"])
    try shop.alter("DELETE FROM own")
    #expect(try shop.retry().applied == 2 && shop.orders() == ["1", "2"])
  }
}
