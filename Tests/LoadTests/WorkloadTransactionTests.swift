import History
import Items
import Testing

@testable import Load
@testable import ReportKit

struct WorkloadTransactionTests {
  private let transfer = TransactionCall(kind: "transfer", id: 1, accounts: ["a0", "a1"])

  private func requests(_ name: String, _ set: [String], nowMs: UInt64 = 1, thread: Int = 0) throws -> [JSONValue] {
    var source = try Workload.load(name, overrides: set, nowMs: nowMs).source(seed: .max, thread: thread, threads: 2)
    return try (0..<20).map { _ in try JSONValue(parsing: source.next().call.body) }
  }

  private func cancelled(_ reasons: String...) -> WireFailure {
    var failure = WireFailure("TransactionCanceledException", effect: .none, isTransient: false)
    failure.reasons = reasons
    return failure
  }

  @Test func tokensDifferBetweenThreadsAndRuns() throws {
    var all = try requests("transfer", ["audits=0"])
    all += try requests("transfer", ["audits=0"], thread: 1)
    all += try requests("transfer", ["audits=0"], nowMs: 2_000_000_000_000)
    let tokens = Set(all.compactMap { $0["ClientRequestToken"]?.text })
    #expect(tokens.count == 60 && tokens.allSatisfy { $0.count <= 36 })
    #expect(try requests("transfer", ["tokens=false"]).allSatisfy { $0["ClientRequestToken"] == nil })
  }

  @Test(arguments: [true, false]) func putsShareAPartitionOnRequest(isOne: Bool) throws {
    for request in try requests("transact-put", ["puts=3", "onePartition=\(isOne)"]) {
      let items = (request["TransactItems"]?.elements ?? []).compactMap { $0["Put"]?["Item"] }
      #expect(Set(items.map { $0["id"] }).count == (isOne ? 1 : 3))
      #expect(Set(items.map { $0["n"] }).count == 3)
    }
  }

  @Test func onlyConflictsAndConditionsAreProperCancellations() {
    #expect(transfer.cancellation(cancelled("None", "TransactionConflict")) == "transfer cancelled (conflict)")
    #expect(transfer.cancellation(cancelled("ConditionalCheckFailed", "None")) == "transfer cancelled (condition)")
    #expect(transfer.cancellation(cancelled("ValidationError", "TransactionConflict")) == nil)
    #expect(transfer.cancellation(cancelled("None", "None")) == nil)
  }

  @Test func onlySuccessSettlesAnInterruptedTransaction() {
    var trace = TransactionTrace(transfer, invoked: 1)
    trace.fail(transfer, .noConnection, at: 2)
    #expect(trace.record.outcome == .aborted)
    trace.fail(transfer, .connection, at: 3)
    trace.fail(transfer, cancelled("None", "TransactionConflict"), at: 4)
    #expect(trace.record.outcome == .unknown && trace.conflicts == ["a1"] && trace.unlocked == ["a0"])
    let failure = trace.succeed(transfer, [], at: 5)
    #expect(failure == nil && trace.record.outcome == .committed)
  }

  @Test func anAuditChecksItsAccountsAndTheirTotal() {
    let item = Account.row(0).dropFirst(#"{"PutRequest":"#.count).dropLast()
    let cases: [(String, Int64, WireFailure?)] = [("a0", 100, nil), ("a0", 99, .wrongTotal), ("a1", 100, .wrongAnswer)]
    for (key, total, expected) in cases {
      let audit = TransactionCall(kind: "audit", id: 1, accounts: [key], total: total)
      var trace = TransactionTrace(audit, invoked: 0)
      let failure = trace.succeed(audit, Array(#"{"Responses":[\#(item)]}"#.utf8), at: 1)
      #expect(failure == expected)
    }
  }

  @Test(arguments: [9, 10]) func aRunInWhichNothingCommitsIsMissed(cancelled: Int) throws {
    let total = OperationReport(kind: "transfer", count: 10, latency: LatencySummary(), serviceTime: LatencySummary())
    let report = RunReport(
      settings: RunSettings(workload: "transfer", seed: 1, endpoints: [], clients: 1, durationMs: 0, warmUpMs: 0),
      startedAt: "", elapsedMs: 1, operations: [total], total: total,
      errors: [ErrorCount(type: "transfer cancelled (conflict)", count: cancelled, isExpected: true)],
      cpuMicrosecondsPerOperation: 0)
    #expect(try Workload.load("transfer").ownAssertions(in: report).map(\.isHeld) == [cancelled < 10])
  }
}
