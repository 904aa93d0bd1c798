import Items
import Testing

@testable import PostgreSQL
@testable import Sink
@testable import Streams

/// What PostgreSQL refuses never holds a stream shard up, and is taken once it can be.
@Suite(.needsPostgres) struct SetAsideTests {
  /// Letters whose time has come, as if it had.
  private func retry(_ bench: TestBench) throws -> DeadLetterRetry.Report {
    try bench.connection.query("UPDATE gantry_dead_letters SET retry_at = now() WHERE retry_at IS NOT NULL")
    return try LetterRetry(applier: bench.applier, connection: bench.connection).run(.due(100))
  }

  @Test("A key that is too long for an index, a trigger's exception and a rule of a view are dead letters")
  func faultsOfData() throws {
    let mapping = """
      tables:
        - table: note
          pk: "{id}"
          key: id
          columns: [{name: id, part: id}, {name: text, attribute: text}]
      """
    let bench = try TestBench(
      mapping: mapping,
      schema: """
        CREATE TABLE note (id text PRIMARY KEY, text text);
        CREATE FUNCTION check_note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          IF NEW.text = 'raise' THEN RAISE 'no %', NEW.text; END IF;
          IF NEW.text = 'own' THEN RAISE 'no %', NEW.text USING ERRCODE = 'GA001'; END IF;
          IF NEW.text = 'view' THEN RAISE with_check_option_violation; END IF;
          IF NEW.text = 'many' THEN RAISE cardinality_violation; END IF;
          RETURN NEW; END $$;
        CREATE TRIGGER check_note BEFORE INSERT OR UPDATE ON note FOR EACH ROW EXECUTE FUNCTION check_note();
        """)
    var long = ""
    for number in 0..<900 { long += "\((number * 7_919 + 12_345) % 99_991)" }
    let items =
      ["fine", "raise", "own", "view", "many"].map { AttributeMap(["PK": $0, "SK": "x", "text": $0]) }
      + [
        AttributeMap(["PK": long, "SK": "x", "text": "long"]), AttributeMap(["PK": "last", "SK": "x", "text": "fine"]),
      ]
    let records = items.enumerated().map { ReceivedRecord($0 + 1, old: nil, new: $1) }
    #expect(try bench.apply(records, try bench.lease()).letters == 5)
    #expect(try bench.column("SELECT id FROM note ORDER BY 1") == ["fine", "last"])
    #expect(
      try bench.column("SELECT sql_state FROM gantry_dead_letters ORDER BY sequence_number") == [
        "P0001", "GA001", "44000", "21000", "54000",
      ])
    #expect(try bench.column("SELECT position FROM gantry_shards") == ["7"])
    #expect(try bench.count("gantry_mirror") == 7)
  }

  @Test("A unique value that is free again goes to the item that has it now, by itself") func freeValue() throws {
    let bench = try TestBench()
    let lease = try bench.lease()
    try bench.apply([ReceivedRecord(1, old: nil, new: Sample.patient("1", mrn: "M"))], lease)
    try bench.apply([ReceivedRecord(2, old: nil, new: Sample.patient("2", mrn: "M"))], lease)
    #expect(try retry(bench) == DeadLetterRetry.Report(refused: 1))
    #expect(try bench.column("SELECT attempts FROM gantry_dead_letters") == ["1"])
    try bench.apply([ReceivedRecord(3, old: Sample.patient("1", mrn: "M"), new: nil)], lease)
    #expect(try retry(bench) == DeadLetterRetry.Report(applied: 1))
    #expect(try bench.column("SELECT patient_id FROM patient") == ["2"])
    #expect(try bench.count("gantry_dead_letters") == 0)
  }

  @Test("Two items that exchange a unique value are both rows in the end, with all that refers to them")
  func exchange() throws {
    let bench = try TestBench()
    let lease = try bench.lease()
    let (one, two) = (Sample.patient("1", mrn: "A"), Sample.patient("2", mrn: "B"))
    let items = [one, two, Sample.order("o", of: "1")]
    try bench.apply(items.enumerated().map { ReceivedRecord($0 + 1, old: nil, new: $1) }, lease)
    try bench.apply([ReceivedRecord(4, old: one, new: one.with("mrn", "B"))], lease)
    try bench.apply([ReceivedRecord(5, old: two, new: two.with("mrn", "A"))], lease)
    #expect(try bench.count("gantry_dead_letters") == 2)
    #expect(try retry(bench) == DeadLetterRetry.Report(applied: 2))
    #expect(try bench.column("SELECT patient_id || mrn FROM patient ORDER BY 1") == ["1B", "2A"])
    #expect(try bench.count("radiology_order") == 1 && bench.count("gantry_parked") == 0)
  }

  @Test("A row that a table of others refers to goes with its item once it may") func refusedDeletion() throws {
    let bench = try TestBench()
    let lease = try bench.lease()
    try bench.apply([ReceivedRecord(1, old: nil, new: Sample.patient("1"))], lease)
    try bench.connection.script(
      "CREATE TABLE visit (patient_id varchar(36) REFERENCES patient); INSERT INTO visit VALUES ('1')")
    try bench.apply([ReceivedRecord(2, old: Sample.patient("1"), new: nil)], lease)
    #expect(try bench.count("patient") == 1 && bench.count("gantry_mirror") == 0)
    #expect(try retry(bench) == DeadLetterRetry.Report(refused: 1))
    try bench.connection.script("DROP TABLE visit")
    #expect(try DeadLetterRetry.run(bench.connection) == DeadLetterRetry.Report(applied: 1))
    #expect(try bench.count("patient") == 0 && bench.count("gantry_dead_letters") == 0)
  }

  @Test("A letter about a row that another item has by now takes nothing away") func overtakenDeletion() throws {
    let bench = try TestBench()
    let lease = try bench.lease()
    try bench.apply(
      [
        ReceivedRecord(1, old: nil, new: Sample.patient("1")),
        ReceivedRecord(2, old: nil, new: Sample.order("o", of: "1")),
      ],
      lease)
    try bench.connection.script(
      "CREATE TABLE visit (order_id varchar(36) REFERENCES radiology_order); INSERT INTO visit VALUES ('o')")
    try bench.apply([ReceivedRecord(3, old: Sample.order("o", of: "1"), new: nil)], lease)
    try bench.apply([ReceivedRecord(4, old: nil, new: Sample.order("o", of: "1", status: "NEW"))], lease)
    try bench.connection.script("DROP TABLE visit")
    _ = try retry(bench)
    #expect(try bench.column("SELECT order_status FROM radiology_order") == ["NEW"])
    #expect(try bench.count("gantry_dead_letters") == 0)
  }

  @Test("A number with more decimals than its column holds is a dead letter, and never rounded") func decimals() throws
  {
    let bench = try TestBench()
    let lease = try bench.lease()
    let bill = Sample.billing("b", of: "o", patient: "1")
    func charge(_ text: String) throws -> AttributeMap {
      bill.with("chargeAmount", .number(try Number(parsing: Array(text.utf8))))
    }
    let items = [Sample.patient("1"), Sample.order("o", of: "1"), try charge("10.50")]
    try bench.apply(items.enumerated().map { ReceivedRecord($0 + 1, old: nil, new: $1) }, lease)
    #expect(try bench.apply([ReceivedRecord(4, old: items[2], new: try charge("10.005"))], lease).letters == 1)
    #expect(try bench.column("SELECT charge_amount FROM billing_ledger") == ["10.50"])
    #expect(
      try bench.column("SELECT reason FROM gantry_dead_letters") == [
        "attribute 'chargeAmount' has more decimals than column charge_amount holds (2)"
      ])
    #expect(DecimalText.fits(Array("1200".utf8), decimals: -2) && !DecimalText.fits(Array("1250".utf8), decimals: -2))
  }

  @Test("A database whose settings differ is read all the same") func settings() throws {
    let bench = try TestBench()
    let name = try bench.column("SELECT current_database()")[0]
    try bench.connection.script(
      """
      ALTER DATABASE \(name) SET bytea_output = 'escape';
      ALTER DATABASE \(name) SET standard_conforming_strings = off;
      ALTER DATABASE \(name) SET default_transaction_isolation = 'serializable';
      """)
    let connection = try Connection(bench.target)
    #expect(try connection.query("SELECT '\\x00ff'::bytea").binary(0, 0) == [0, 255])
    #expect(try connection.query("SHOW transaction_isolation").text(0, 0) == "read committed")
    let bad = Sample.patient("1").with("dateOfBirth", "never")
    try bench.apply([ReceivedRecord(1, old: nil, new: bad)], try bench.lease(), on: connection)
    #expect(try DeadLetterRetry.run(connection) == DeadLetterRetry.Report(refused: 1))
  }

  // MARK: The audit

  private static let audit = """
    CREATE TABLE billing_ledger_audit (patient_id varchar(36), encounter_id varchar(36), old_status varchar(20),
      new_status varchar(20), changed_at timestamptz, PRIMARY KEY (patient_id, encounter_id, changed_at))
    """

  @Test("An audit table that is there already is used as it is, with every change once") func foreignAudit() throws {
    let bench = try TestBench(schema: Self.audit)
    let lease = try bench.lease()
    let states = ["PENDING", "SCHEDULED", "PENDING", "COMPLETED"].map { Sample.order("o", of: "p", status: $0) }
    let records =
      [ReceivedRecord(1, old: nil, new: states[0])]
      + (1..<4).map { ReceivedRecord($0 + 1, old: states[$0 - 1], new: states[$0]) }
    #expect(try bench.apply(Array(records.prefix(3)), lease).audited == 2)
    #expect(try bench.apply(records, lease).audited == 1)
    #expect(
      try bench.column("SELECT old_status || '>' || new_status FROM billing_ledger_audit ORDER BY changed_at") == [
        "PENDING>SCHEDULED", "SCHEDULED>PENDING", "PENDING>COMPLETED",
      ])
    // A status that the table cannot hold costs the audit that row, and the mirror nothing.
    let long = Sample.order("o", of: "p", status: String(repeating: "x", count: 21))
    let outcome: ApplyOutcome = try bench.apply([ReceivedRecord(5, old: states[3], new: long)], lease)
    #expect(outcome.unaudited == 1 && outcome.refusals.keys.contains { $0.table == "billing_ledger_audit" })
    #expect(try bench.count("billing_ledger_audit") == 3 && bench.count("gantry_dead_letters") == 1)
    #expect(try bench.column("SELECT sequence_number FROM gantry_mirror") == ["5"])
  }

  @Test("One that cannot be used is told with the way out") func unusableAudit() throws {
    for schema in [
      "CREATE TABLE billing_ledger_audit (patient_id text)",
      Self.audit.replacing("PRIMARY KEY (patient_id, encounter_id, changed_at)", with: "PRIMARY KEY (patient_id)"),
      Self.audit.replacing("changed_at timestamptz", with: "changed_at timestamptz, who text NOT NULL"),
    ] {
      let error = #expect(throws: SinkError.self) { try TestBench(schema: schema) }
      #expect(error?.description.contains("ALTER TABLE billing_ledger_audit RENAME TO") == true)
    }
  }
}
