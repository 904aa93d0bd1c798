import Glibc
import Items
import Logging
import Telemetry
import Testing

@testable import PostgreSQL
@testable import Sink
@testable import Streams

/// Why records were set aside is told in the log and in the status, and no value of an item with it.
@Suite struct RefusalTests {
  private let mrn = "M-SECRET-1"

  @Test("A row that PostgreSQL refuses is told with its place and without values", .needsPostgres) func status() throws
  {
    let bench = try TestBench()
    let lease = try bench.lease()
    let patients = ["1", "2", "3"].map { Sample.patient($0, mrn: mrn) }
    let outcome = try bench.apply(patients.enumerated().map { ReceivedRecord($0 + 1, old: nil, new: $1) }, lease)
    let place = "table patient, constraint patient_mrn_key, SQLSTATE 23505"
    let reason = "refused by PostgreSQL: another row has the same value in a unique column (\(place))"
    #expect(outcome.refusals == [DeadLetterReason(table: "patient", reason: reason): 2])

    // As releases before this one wrote it.
    try bench.connection.query(
      "UPDATE gantry_dead_letters SET reason = $1 WHERE sequence_number = 3",
      [.text("PostgreSQL: duplicate key value; Key (mrn)=(\(mrn)) already exists. (SQLSTATE 23505)")])
    let status = try SinkStatus(bench.connection)
    #expect(status.text.contains("\n  dead letters for patient: 1, \(reason)\n"))
    #expect(status.text.contains("\n  dead letters for patient: 1, refused by PostgreSQL (SQLSTATE 23505)\n"))
    let causes = try JSONValue(parsing: Array(status.json.utf8))["tables"]?[0]?["deadLetterReasons"]
    #expect(
      causes?.elements?.count == 2 && causes?[0]?["table"]?.text == "patient" && causes?[0]?["records"]?.integer == 1)
    #expect(!status.text.contains(mrn) && !status.json.contains(mrn))
  }

  @Test(
    "Texts of PostgreSQL that may quote data are not passed on",
    arguments: [
      (
        "22P02", "invalid input syntax for type date: \"SECRET\"",
        "a text does not fit its column's type (SQLSTATE 22P02)"
      ),
      ("23514", "new row violates SECRET", "a value violates a check constraint (SQLSTATE 23514)"),
      ("P0001", "a trigger says SECRET", "the data is refused (SQLSTATE P0001)"),
      ("42703", "column \"mrn\" does not exist", "column \"mrn\" does not exist (SQLSTATE 42703)"),
      (
        "53100", "could not extend file: No space left\non device",
        "could not extend file: No space left\\non device (SQLSTATE 53100)"
      ),
    ])
  func errors(_ state: String, _ message: String, _ told: String) {
    let error = PostgresError(kind: .server, sqlState: state, message: message)
    #expect(error.description == "PostgreSQL: \(told)")
  }

  @Test("An image that cannot be read is not quoted either")
  func faults() throws {
    let set = #"{"PK":{"S":"1"},"s":{"SS":["SECRET","SECRET"]}}"#
    let page = try RecordsPage(
      parsing: Array(
        #"{"Records":[{"eventName":"INSERT","dynamodb":{"SequenceNumber":"7","Keys":{"PK":{"S":"1"}},"NewImage":\#(set)}}]}"#
          .utf8))
    #expect(page.records[0].fault == "an image has a value that no item can have")
  }

  @Test("The log tells a reason at once, then how many more there were, and begins again after a pause")
  func log() {
    let log = CollectedLog()
    let refusals = RefusalLog(Logger(label: "sink") { _ in log })
    let first = DeadLetterReason(table: "patient", reason: "too long")
    refusals.note([first: 2])
    refusals.note([first: 3, DeadLetterReason(table: nil, reason: "no keys"): 1])
    refusals.tellRest()
    refusals.tellRest()
    refusals.note([first: 1])
    let text = "records were set aside in gantry_dead_letters"
    #expect(
      log.lines == [
        "\(text) reason=too long records=2 table=patient", "\(text) reason=no keys records=1",
        "\(text) reason=too long records=3 table=patient", "\(text) reason=too long records=1 table=patient",
      ])
    refusals.note([DeadLetterReason(table: "billing_ledger_audit", reason: "too long"): 1])
    #expect(log.lines.last?.hasPrefix("status changes are missing in the audit table") == true)
  }

  @Test("However many reasons there are, the log stays short") func manyReasons() {
    let log = CollectedLog()
    let refusals = RefusalLog(Logger(label: "sink") { _ in log })
    for number in 0..<1_000 { refusals.note([DeadLetterReason(table: nil, reason: "\(number)"): 1]) }
    #expect(log.lines.count == RefusalLog.reasonsMax + 1)
    refusals.tellRest()
    #expect(log.lines.last == "records were set aside in gantry_dead_letters reason=other reasons records=899")
  }
}

/// A sink that is told to end while it waits ends as cleanly as one that works.
@Suite(.needsPostgres) struct EndingTests {
  /// An endpoint that is away, or a table that is not there yet.
  private struct Absent: StreamsAPI {
    let failure: StreamsFailure

    func describe(table: String) async throws(StreamsFailure) -> TableFacts { throw failure }
    func shards(of stream: String) async throws(StreamsFailure) -> [StreamShard] { throw failure }
    func iterator(_ stream: String, _ shard: String, _ position: IteratorPosition) async throws(StreamsFailure)
      -> String
    {
      throw failure
    }
    func records(_ iterator: String, limit: Int) async throws(StreamsFailure) -> RecordsPage { throw failure }
    func scan(
      _ table: String, segment: Int, of segments: Int, after key: [UInt8]?, limit: Int
    ) async throws(StreamsFailure) -> ScanPage { throw failure }
  }

  /// A folder without a server's socket.
  private func nowhere() throws -> PostgresTarget {
    try PostgresTarget("postgresql://nobody@/none?host=/tmp/gantry-no-server-\(getpid())")
  }

  private func endsCleanly(_ api: any StreamsAPI, _ target: PostgresTarget, waitsFor text: String) async throws {
    let log = CollectedLog()
    var registry = MetricRegistry()
    var plan = SinkPlan(table: TestBench.table, target: target, mapping: .none, owner: "one")
    plan.awaitsTable = true
    let runner = SinkRunner(
      plan, api: api, metrics: SinkMetrics(&registry), logger: Logger(label: "sink") { _ in log })
    let task = Task { try await runner.run() }
    while !log.lines.contains(where: { $0.hasPrefix(text) }) { try await Task.sleep(for: .milliseconds(1)) }
    task.cancel()
    try await task.value
  }

  @Test("while its endpoint or its table is away") func endpoint() async throws {
    let target = try nowhere()
    try await endsCleanly(Absent(failure: .transient("away")), target, waitsFor: "waiting for the endpoint")
    let missing = StreamsFailure.refused("not found", code: "ResourceNotFoundException")
    try await endsCleanly(Absent(failure: missing), target, waitsFor: "waiting for the table")
  }

  @Test("while its PostgreSQL is away") func postgres() async throws {
    let target = try nowhere()
    try await endsCleanly(FakeStreams(), target, waitsFor: "waiting for PostgreSQL")
  }
}
