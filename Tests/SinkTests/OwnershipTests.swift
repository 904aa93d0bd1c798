import Items
import Testing

@testable import PostgreSQL
@testable import Sink
@testable import Streams

/// A row belongs to the item that was written last among those that map to it.
@Suite(.needsPostgres) struct OwnershipTests {
  private static let first = Sample.order("o", of: "p1")
  private static let second = Sample.order("o", of: "p2")

  /// Two patients, and an order of the first one with its report and bill.
  private func department() throws -> (bench: TestBench, lease: ShardLease) {
    let bench = try TestBench()
    let lease = try bench.lease()
    let items = [
      Sample.patient("p1"), Sample.patient("p2"), Self.first, Sample.report("r", of: "o", patient: "p1"),
      Sample.billing("b", of: "o", patient: "p1"),
    ]
    try bench.apply(items.enumerated().map { ReceivedRecord($0 + 1, old: nil, new: $1) }, lease)
    return (bench, lease)
  }

  private func expect(_ bench: TestBench, owner: String, _ what: String) throws {
    #expect(try bench.column("SELECT patient_id FROM radiology_order") == [owner], "\(what)")
    #expect(try bench.count("radiology_report") == 1 && bench.count("billing_ledger") == 1, "\(what)")
    for table in ["gantry_parked", "gantry_dead_letters"] { #expect(try bench.count(table) == 0, "\(what)") }
  }

  @Test("An order that moves to another patient stays a row, with its report and bill, whatever comes first")
  func moves() throws {
    let put = ReceivedRecord(10, old: nil, new: Self.second, createdAt: 1_700_000_010)
    let removal = ReceivedRecord(11, old: Self.first, new: nil, createdAt: 1_700_000_011)
    for (name, batches) in [
      ("put, then deleted", [[put], [removal]]), ("in one batch", [[put, removal]]),
      ("deleted, then put", [[removal], [put]]), ("in one batch, deleted first", [[removal, put]]),
    ] {
      let (bench, lease) = try department()
      for batch in batches { try bench.apply(batch, lease) }
      try expect(bench, owner: "p2", name)
      #expect(try bench.count("gantry_rivals") == 0)
    }
  }

  @Test("An order that is put under another patient for a while comes back to its own") func comesBack() throws {
    let (bench, lease) = try department()
    try bench.apply([ReceivedRecord(10, old: nil, new: Self.second, createdAt: 1_700_000_010)], lease)
    try expect(bench, owner: "p2", "taken over")
    #expect(try bench.count("gantry_rivals") == 1)
    // An older change of another stream shard changes nothing.
    let late = Sample.order("o", of: "p3")
    try bench.apply([ReceivedRecord(5, old: nil, new: late, createdAt: 1_700_000_005)], try bench.lease("s2"))
    try expect(bench, owner: "p2", "after an older change")
    try bench.apply([ReceivedRecord(11, old: late, new: nil)], try bench.lease("s2"))
    try bench.apply([ReceivedRecord(12, old: Self.second, new: nil, createdAt: 1_700_000_012)], lease)
    try expect(bench, owner: "p1", "given back")
    #expect(try bench.count("gantry_rivals") == 0)
    #expect(try bench.column("SELECT pk FROM gantry_mirror WHERE mapped_key = 'o'") == ["PATIENT#p1"])
  }

  @Test("A mirror of the release before is carried over; only one whose rows were shared is loaded again")
  func migration() throws {
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    let steps = Migration.Family.core.steps.prefix(6)
    try Migrator(connection: connection).migrate([Migration.Family(name: "core", steps: Array(steps))])
    try connection.script(
      """
      INSERT INTO gantry_tables (table_name, partition_key, sort_key, loaded_at)
        VALUES ('one', 'PK', 'SK', now()), ('two', 'PK', 'SK', now());
      INSERT INTO gantry_mirror (table_name, pk, sk, attributes, sequence_number, changed_at, id, generation,
        mapped_table, mapped_key) VALUES
        ('one', 'a', '', '{}', 1, '2026-01-01', '\\x01', 1, 'radiology_order', 'o\\1'),
        ('two', 'a', '', '{}', 1, '2026-01-01', '\\x02', 1, 'radiology_order', 'o2'),
        ('two', 'b', '', '{}', 1, '2026-01-02', '\\x03', 1, 'radiology_order', 'o2');
      """)
    try Migrator(connection: connection).migrate([.core])
    func texts(_ sql: String) throws -> [String] {
      let rows = try connection.query(sql)
      return (0..<rows.count).map { rows.text($0, 0) ?? "NULL" }
    }
    #expect(try texts("SELECT pk || mapped_key FROM gantry_mirror ORDER BY id") == ["ao\\1", "NULL", "bo2"])
    #expect(try texts("SELECT loaded_at IS NULL FROM gantry_tables ORDER BY table_name") == ["f", "t"])
    // The digest of an item's row is the same in SQL and here.
    let found = try connection.query(
      "SELECT pk FROM gantry_mirror WHERE \(RowDigest.sql("mapped_table", "mapped_key")) = $1",
      [.bytes(RowDigest.of("radiology_order", Array("o\\1".utf8)))])
    #expect(found.count == 1)
  }

  @Test("A row that an earlier release lost is found once, and the table loaded again") func lostRow() throws {
    let (bench, _) = try department()
    func restart() throws -> String {
      let plan = SinkPlan(table: TestBench.table, target: bench.target, mapping: bench.mapping, owner: "tester")
      _ = try SinkSetup.prepare(plan, TableFacts(shape: TestBench.shape), bench.connection)
      return try bench.column("SELECT loaded_at IS NULL FROM gantry_tables")[0]
    }
    try bench.connection.script("UPDATE gantry_tables SET loaded_at = now(), rows_checked_at = NULL")
    #expect(try restart() == "f")
    // The table keeps a row: an emptied one is found at every start.
    try bench.connection.script("UPDATE radiology_report SET report_id = report_id || '-other'")
    try bench.connection.script("UPDATE gantry_tables SET rows_checked_at = NULL")
    #expect(try restart() == "t")
    try bench.connection.script("UPDATE gantry_tables SET loaded_at = now()")
    #expect(try restart() == "f")
  }
}
