import CallAnalysis
import Items
import OS
import ReportKit
import Testing

@testable import Exploring

/// What a report says about the cases that were left out, or could not happen.
struct VerdictTests {
  private func report(_ results: [CaseResult], _ change: (inout ExplorePlan) -> Void = { _ in }) -> ExploreReport {
    var plan = ExplorePlan(command: ["orders"])
    change(&plan)
    var report = ExploreReport(plan: plan)
    report.cases = results.enumerated().map { .init(failures: FailureCase("killed@PutItem.\($0 + 1)")!, result: $1) }
    return report
  }

  private func call(_ group: String, of process: Int) -> Attempt {
    Attempt(call: CallName(operation: group, number: 1), group: group, process: process, kind: .write, tables: ["t"])
  }

  private func unmet(whileHeld calls: [Attempt]) -> UnmetCase? {
    var held = call("PutItem", of: 0)
    held.failure = .interleaved
    let attempts = calls + [held, call("PutItem", of: 1)]
    return UnmetCase(RunRecord(failures: FailureCase("interleaved@PutItem.1")!, attempts: attempts), usual: RunRecord())
  }

  @Test func noBudgetIsTheDefault() {
    #expect(ExplorePlan(command: ["orders"]).budget == nil)
  }

  @Test func untriedSingleFailuresShowInEveryForm() {
    let report = report([.held, .notTried, .notTried])
    #expect(report.hasHeld)
    #expect(ExplorePage(report).headline.hasPrefix("Incomplete: --budget left 2 of 3 single failures untried."))
    #expect(report.json["complete"]?.bool == false)
    #expect(report.json["untried"]?["singles"]?.integer == 2)
    #expect(report.suite.checks.last?.outcome == .skipped)
  }

  @Test func requiringAllConcernsOnlySingleFailures() {
    let cut = report([.held, .notTried]) { $0.requiresAll = true }
    #expect(cut.verdict == "invalid")
    #expect(cut.suite.checks.last?.outcome == .unchecked)
    var whole = report([.held]) { $0.requiresAll = true }
    whole.omittedPairs = 7
    #expect(whole.hasHeld)
    #expect(whole.json["complete"]?.bool == true)
  }

  @Test(arguments: [true, false]) func requiringAllFailsIfASlowMachineMayHaveSpoiltACase(hasTimedOut: Bool) {
    for isRequired in [true, false] {
      var spoilt = report([.held, .notJudged]) { $0.requiresAll = isRequired }
      spoilt.cases[1].hasTimedOut = hasTimedOut
      spoilt.cases[1].unmet = hasTimedOut ? nil : .copiesApart
      #expect(spoilt.verdict == (isRequired ? "invalid" : "held"))
    }
  }

  @Test func stoppingAtAFindingOfTheUsualRunDoesNotBlameTheBudget() {
    var report = report([.notTried]) { $0.stopsAtFirst = true }
    let run = RunRecord(processes: [CommandResult(end: .exited(0)), CommandResult(end: .exited(0))])
    report.add(ExploreFinding(Flaw(.wrongResult, "Wrong."), in: run, Baseline([run, run], ignoring: []), report.plan))
    #expect(report.verdict == "missed")
    #expect(!report.json.compact.contains("--budget"))
  }

  @Test func copiesMeetOnlyIfTheSecondGetsToTheWorkOrGivesWay() {
    var refused = call("UpdateItem", of: 1)
    #expect(unmet(whileHeld: []) == .copiesApart)
    #expect(unmet(whileHeld: [refused]) == .copiesApart)
    refused.error = Attempt.failedCondition
    #expect(unmet(whileHeld: [refused]) == nil)
    #expect(unmet(whileHeld: [call("PutItem", of: 1)]) == nil)
  }

  @Test(arguments: [Int32(0), 1])
  func aFailedCheckCountsEvenIfTheCopiesHaveNotMet(status: Int32) {
    let good = CommandResult(end: .exited(0))
    let usual = RunRecord(processes: [good, good], checks: [good, good, good])
    var run = RunRecord(failures: FailureCase("interleaved@PutItem.1")!, processes: [good, good])
    run.checks = [CommandResult(end: .exited(status))]
    #expect(UnmetCase.copiesApart.preventsJudging(run, Baseline([usual, usual])) == (status == 0))
  }

  @Test func aRestartThatFailsBeforeItsFirstCallShowsNothing() {
    var run = RunRecord(processes: [CommandResult(end: .stopped), CommandResult(end: .exited(1))])
    #expect(UnmetCase(run, usual: RunRecord()) == .restartWithoutCalls)
    run.attempts = [call("PutItem", of: 1)]
    #expect(UnmetCase(run, usual: RunRecord()) == nil)
  }
}
