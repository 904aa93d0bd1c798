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
    let run = RunRecord(failures: FailureCase("interleaved@PutItem.1")!, attempts: attempts, processes: [good, good])
    return UnmetCase(run, baseline)
  }

  private let good = CommandResult(end: .exited(0))
  private let baseline = RunScript.baseline { $0.write("order", ["state": "paid"]) }

  @Test func noBudgetIsTheDefault() {
    #expect(ExplorePlan(command: ["orders"]).budget == nil)
  }

  @Test func nothingHoldsWithUntriedSingleFailures() {
    let report = report([.held, .notTried, .notTried])
    #expect(report.invalidity == "--budget left 2 of 3 single failures untried")
    #expect(report.json["complete"]?.bool == false)
    #expect(report.json["untried"]?["singles"]?.integer == 2)
    #expect(report.suite.checks.last?.outcome == .unchecked)
  }

  @Test func untriedPairsDoNotHideTheAnswer() {
    var whole = report([.held]) { $0.requiresAll = true }
    whole.omittedPairs = 7
    #expect(whole.hasHeld)
    #expect(whole.json["complete"]?.bool == true)
  }

  @Test(arguments: UnmetCase.allCases.filter { $0 != .unfinishedTest }, [CaseResult.notReached, .notJudged])
  func onlyASimilarCaseCanStandForOneThatShowedNothing(unmet: UnmetCase, result: CaseResult) {
    for (group, requiresAll) in [("", false), ("", true), ("other", false)] {
      var spoilt = report([.held, result]) { $0.requiresAll = requiresAll }
      spoilt.cases[1].unmet = unmet
      spoilt.cases[1].group = group
      let isCovered = group.isEmpty && !requiresAll && !unmet.mayBeDamage
      #expect(spoilt.hasHeld == isCovered)
      #expect(spoilt.json["complete"]?.bool == false)
      #expect(
        ExplorePage(spoilt).text.split(whereSeparator: \.isWhitespace).joined(separator: " ").contains(unmet.rawValue))
    }
  }

  @Test func aFailureThatCannotChangeItsCallHidesNothing() {
    #expect(report([.held, .noEffect]).hasHeld)
    #expect(!report([.noEffect]).hasHeld)
  }

  @Test func theHeadlineCountsTheFailuresThatAreSwitchedOff() {
    let report = report([.held]) { $0.kinds.removeLast(2) }
    #expect(ExplorePage(report).headline.contains("Switched off 2 kinds of failure."))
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
    let usual = RunRecord(processes: [good, good], checks: [good, good, good])
    var run = RunRecord(failures: FailureCase("interleaved@PutItem.1")!, processes: [good, good])
    run.checks = [CommandResult(end: .exited(status))]
    #expect(UnmetCase.copiesApart.preventsJudging(run, Baseline([usual, usual])) == (status == 0))
  }

  @Test func aRestartThatFailsBeforeItsFirstCallShowsNothing() {
    var script = RunScript("killed@PutItem.1")
    script.write("order", ["state": "paid"])
    script.exit(137)
    script.exit(1)
    #expect(UnmetCase(script.record, baseline) == .restartWithoutCalls)
  }

  @Test(arguments: [(2, UnmetCase.timedOut), (8, .stillRetrying)])
  func anSDKWithManyAttemptsIsNamedAsTheCause(attempts: Int, unmet: UnmetCase) {
    var script = RunScript("throttled@PutItem.1")
    script.write("order", ["state": "paid"])
    script.record.attempts = Array(repeating: script.record.attempts[0], count: attempts)
    script.record.processes = [CommandResult(end: .timedOut)]
    #expect(UnmetCase(script.record, baseline) == unmet)
  }

  @Test func aCommandThatFailsBeforeItsFailureIsBroken() {
    var script = RunScript("killed@PutItem.1")
    script.exit(1)
    #expect(UnmetCase(script.record, baseline) == .failedEarly)
  }
}
