import Items
import Testing

@testable import PostgreSQL
@testable import Sink
@testable import Streams

@Suite(.needsPostgres) struct BatchAttemptTests {
  private let patient = Sample.patient("p")

  @Test("A batch that waits for a row gives back its locks and begins again") func givesWay() throws {
    let bench = try TestBench()
    let lease = try bench.lease()
    try bench.apply([ReceivedRecord(1, old: nil, new: patient)], lease)
    let other = try Connection(bench.target)
    try other.script("SET idle_in_transaction_session_timeout = 0")
    for (index, table) in ["gantry_mirror", "patient"].enumerated() {
      try other.script("BEGIN; SELECT FROM \(table) FOR UPDATE")
      // As in a deadlock, the other one goes on only if the batch gives way.
      bench.connection.beforeSend = { sql in if sql == "ROLLBACK" { other.rollBack() } }
      let record = ReceivedRecord(2 + index, old: patient, new: patient.with("lastName", table))
      #expect(try bench.apply([record], lease).retries > 0)
      #expect(try bench.column("SELECT last_name FROM patient") == [table])
    }
  }

  @Test("The waits grow to the full time, and then a time-out is an error") func patienceEnds() {
    let timeout = PostgresError(kind: .server, sqlState: "55P03", message: "")
    let waits = Array(sequence(first: LockPatience(entries: 1)) { $0.doubled(after: timeout) }.prefix(100))
    #expect(waits.count == 8)
    #expect(waits.last == LockPatience.full)
  }

  @Test("A trigger waits the full time for its locks") func triggers() throws {
    let trigger = """
      CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql
        AS $$ BEGIN NEW.gender := current_setting('lock_timeout'); RETURN NEW; END $$;
      CREATE TRIGGER note BEFORE INSERT ON patient FOR EACH ROW EXECUTE FUNCTION note();
      """
    let bench = try TestBench(schema: RadiologySchema.tables + trigger)
    try bench.apply([ReceivedRecord(1, old: nil, new: patient)], try bench.lease())
    #expect(try bench.column("SELECT gender FROM patient") == ["20s"])
  }

  @Test("So does a new trigger, on any table that a batch reaches", arguments: ["patient", "gantry_mirror", "remark"])
  func laterTriggers(table: String) throws {
    let bench = try TestBench()
    let lease = try bench.lease()
    try bench.apply([ReceivedRecord(1, old: nil, new: patient)], lease)
    try bench.connection.script(
      """
      CREATE TABLE remark (patient_id text REFERENCES patient ON DELETE CASCADE);
      INSERT INTO remark VALUES ('p');
      CREATE TABLE seen (timeout text);
      CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql
        AS $$ BEGIN INSERT INTO seen VALUES (current_setting('lock_timeout')); RETURN NULL; END $$;
      CREATE TRIGGER note AFTER DELETE ON \(table) FOR EACH ROW EXECUTE FUNCTION note();
      """)
    try bench.apply([ReceivedRecord(2, old: patient, new: nil)], lease)
    try bench.connection.script("UPDATE gantry_shards SET caught_up_at = 'infinity'")
    _ = try DeadLetterRetry.run(bench.connection)
    #expect(try bench.column("SELECT timeout FROM seen") == ["20s"])
  }

  @Test("Two batches bring the same new item: the newer change stays", arguments: [1, 3])
  func sameNewItem(otherSequence: Int) throws {
    let bench = try TestBench()
    let (lease, otherLease) = (try bench.lease("s1"), try bench.lease("s2"))
    let connection = try Connection(bench.target)
    try connection.script("SET idle_in_transaction_session_timeout = 0")
    var others = [ReceivedRecord(otherSequence, old: nil, new: patient.with("lastName", "\(otherSequence)"))]
    connection.beforeSend = { sql in
      guard sql.hasPrefix("INSERT INTO gantry_mirror"), let record = others.popLast() else { return }
      _ = try? bench.apply([record], otherLease)
    }
    let outcome = try bench.apply(
      [ReceivedRecord(2, old: nil, new: patient.with("lastName", "2"))], lease, on: connection)
    #expect(outcome.retries > 0 && outcome.letters == 0)
    #expect(try bench.column("SELECT last_name FROM patient") == ["\(max(2, otherSequence))"])
  }

  @Test("A full batch finds its items without reading the whole mirror") func lookups() throws {
    let bench = try TestBench()
    try bench.connection.script(
      """
      INSERT INTO gantry_mirror SELECT 't', n, '', '{}', 1, now(), sha256(int4send(n)), 1 FROM generate_series(1, 3000) n;
      INSERT INTO gantry_tombstones SELECT id, 't', 1, 1 FROM gantry_mirror;
      ANALYZE gantry_mirror, gantry_tombstones;
      """)
    for lookup in MirrorStatements.states((0..<1_000).map { Array(String($0).utf8) }).prefix(2) {
      let plan = try bench.connection.query("EXPLAIN " + lookup.sql, lookup.parameters)
      let scans = (0..<plan.count).filter { plan.text($0, 0)!.contains("Seq Scan") }
      #expect(scans.isEmpty)
    }
  }
}
