import History
import Testing

@testable import Drills
@testable import Load

struct TransactionEvidenceTests {
  private func trace(_ account: String, at time: Int64, conflict: Bool = false, again: Bool = false) -> TransactionTrace
  {
    let call = TransactionCall(kind: "transfer", id: UInt64(time), accounts: [account])
    var trace = TransactionTrace(call, invoked: time)
    var failure = WireFailure("TransactionCanceledException", effect: .none, isTransient: false)
    failure.reasons = ["TransactionConflict"]
    if again { trace.fail(call, .connection, at: time) }
    if conflict { trace.fail(call, failure, at: time) } else { _ = trace.succeed(call, [], at: time) }
    return trace
  }

  @Test func aLockLastsUntilAFirstAttemptOnItsAccountSucceeds() {
    let locked = [
      trace("a", at: 2, conflict: true), trace("a", at: 3, conflict: true), trace("a", at: 4, again: true),
      trace("b", at: 5), trace("b", at: 90),
    ]
    #expect(LockedTime.longest(in: locked) == LockedTime(account: "a", from: 2, to: 90))
    #expect(LockedTime.longest(in: locked + [trace("a", at: 7)]) == LockedTime(account: "a", from: 2, to: 7))
    #expect(LockedTime.longest(in: [trace("a", at: 1)]) == nil)
  }

  private func upgrade(_ change: (inout [UpgradeFinding.Attempt]) -> Void) -> String {
    var attempts = (0..<30).map { (number: Int) -> UpgradeFinding.Attempt in
      let stage: UpgradeFinding.Stage = number < 5 ? .noNode : number < 15 ? .someNodes : .allProcesses
      return UpgradeFinding.Attempt(
        number: number, sentSeconds: Double(number), stageWhenSent: stage, stageWhenAnswered: stage,
        outcome: .committed, itemsFound: 4)
    }
    change(&attempts)
    let finding = UpgradeFinding(attempts: attempts)
    return finding.violation ?? finding.gap ?? "held"
  }

  @Test func transactionsAreAtomicDuringAnUpgradeAndWorkAfterwards() {
    #expect(upgrade { _ in } == "held")
    #expect(upgrade { $0[25].outcome = .aborted }.contains("failed after"))
    #expect(upgrade { $0[9].outcome = .aborted }.contains("(aborted) left 4"))
    #expect(upgrade { $0[25].itemsFound = 2 }.contains("(committed) left 2"))
    #expect(upgrade { $0.removeLast(15) }.contains("never complete"))
    #expect(upgrade { $0.removeLast(8) }.contains("only 2"))
    #expect(upgrade { $0.removeSubrange(5..<15) }.contains("only 0"))
  }

  @Test(arguments: [(String?.none, "--earlier-release FILE"), ("/", "not a program"), ("/proc/self/exe", "running")])
  func anUpgradeNeedsAnotherBinary(path: String?, advice: String) async throws {
    var drill = try Drill.load("release-upgrade")
    drill.earlierRelease = path
    let run = DrillRun(drill, at: .own(keeps: false)) { _ in }
    let error = await #expect(throws: (any Error).self) { try await run.check() }
    #expect(String(describing: error).contains(advice))
  }
}
