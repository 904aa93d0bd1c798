import Testing

@testable import PostgreSQL
@testable import Sink

/// Users keep values of their own in columns that the mapping does not fill.
@Suite(.needsPostgres) struct UnmappedColumnTests {
  private func annotated() throws -> ChangingShop {
    let shop = try ChangingShop(
      sql: """
        ALTER TABLE ord ADD note varchar(9) DEFAULT 'none', ADD "it's" int[], ADD doc jsonb, ADD cleared text DEFAULT 'x',
          ADD serial int GENERATED ALWAYS AS IDENTITY, ADD twice numeric GENERATED ALWAYS AS (total * 2) STORED
        """)
    try shop.write("C#1", "P")
    try shop.write("C#1", "O#007", ["total": "1"])
    try shop.alter(#"UPDATE ord SET note = 'mine', "it's" = '{1,NULL}', doc = 'null', cleared = NULL"#)
    try shop.write("C#1", "P", nil)
    try #require(try shop.orders() == [])
    return shop
  }

  @Test func valuesReturnWithAParkedRow() throws {
    let shop = try annotated()
    try shop.write("C#1", "O#007", ["total": "2"])
    try shop.alter("ALTER TABLE ord ADD later text DEFAULT 'new'; UPDATE gantry_tables SET loaded_at = now()")
    _ = try shop.sweep()
    try shop.write("C#1", "P")
    #expect(try shop.values("ord::text", "ord") == [#"(007,1,2,mine,"{1,NULL}",null,,1,4,new)"#])
    #expect(try shop.connection.rowCount("gantry_kept_values") == 0)
  }

  @Test func valuesOutlastAChangeOfMapping() async throws {
    let shop = try annotated()
    try shop.start(ChangingShop.numbered)
    try shop.write("C#1", "P")
    try await shop.load()
    #expect(try shop.values("oid || note", "ord") == ["7mine"])
  }

  @Test func aColumnThatTheSinkHasNotNoticedKeepsItsValue() throws {
    let shop = try ChangingShop()
    try shop.write("C#1", "P")
    try shop.write("C#1", "O#1")
    try shop.connection.script("ALTER TABLE ord ADD note text; UPDATE ord SET note = 'mine'")
    try shop.write("C#1", "P", nil)
    try #require(try shop.orders() == [])
    try shop.write("C#1", "P")
    #expect(try shop.values("note", "ord") == ["mine"])
  }

  @Test func valuesFollowRenamedColumns() throws {
    let shop = try annotated()
    try shop.connection.script(
      """
      ALTER TABLE ord RENAME note TO remark; ALTER TABLE ord RENAME cleared TO note;
      ALTER TABLE ord ADD cleared text DEFAULT 'new', ALTER remark TYPE varchar(8)
      """)
    try shop.write("C#1", "P")
    #expect(try shop.values("(remark, note, cleared)::text", "ord") == ["(mine,,new)"])
  }

  @Test func valuesWithoutColumnIDsReturnByName() throws {
    let shop = try annotated()
    try shop.alter("UPDATE gantry_kept_values SET row_values = row_values - ''")
    try shop.write("C#1", "P")
    #expect(try shop.values("note", "ord") == ["mine"])
  }

  @Test func valuesGoWithTheirItem() throws {
    let shop = try annotated()
    try shop.write("C#1", "O#007", nil)
    try shop.write("C#1", "P")
    try shop.write("C#1", "O#007")
    #expect(try shop.values("note", "ord") == ["none"])
  }

  @Test func aValueThatNoLongerFitsIsADeadLetter() throws {
    let shop = try annotated()
    try shop.alter("ALTER TABLE ord ALTER note TYPE varchar(2), ALTER note DROP DEFAULT")
    try shop.write("C#1", "P")
    #expect(try shop.sweep() == 0 && shop.letters() == ["O#007"])
  }

  @Test func valuesOutlastAnExchangeOfUniqueValues() throws {
    let shop = try ChangingShop(sql: "ALTER TABLE cust ADD UNIQUE (email), ADD note text")
    for (customer, email) in [("C#1", "a"), ("C#2", "b"), ("C#1", "b"), ("C#2", "a")] {
      try shop.write(customer, "P", ["email": email])
    }
    try shop.alter("UPDATE cust SET note = cid")
    #expect(try shop.retry().applied == 2 && shop.values("note || email", "cust") == ["1b", "2a"])
  }
}
