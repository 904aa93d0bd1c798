import CallAnalysis
import Testing

@testable import Drills

struct FindingJudgeTests {
  private func judge(_ found: [FindingKind], max: Int? = nil, kinds: [String] = []) -> FindingJudge {
    var (plan, calls) = (ApplicationPlan(), ApplicationReport())
    (plan.findingsMax, plan.findingKinds) = (max, kinds)
    calls.findings = found.map {
      ApplicationFinding(kind: $0, operation: "PutItem", table: "t", count: 1, fromSeconds: 0, toSeconds: 1, detail: "")
    }
    calls.doubts = calls.findings
    return FindingJudge(plan: plan, calls: calls.joiningCauses())
  }

  @Test func aLossIsMissedUnlessFindingsMaxRulesOnIt() {
    #expect(judge([.lostUpdate]).lossRow?.isHeld == false)
    #expect(judge([.lostUpdate], max: 5, kinds: ["hot-key"]).lossRow?.isHeld == false)
    #expect(judge([.lostUpdate], max: 5).lossRow == nil && judge([.lostUpdate], max: 5).count == 1)
    #expect(judge([.repeatedWrite, .hotKey]).lossRow == nil)
  }

  @Test func aRiskAndItsProofCountOnce() {
    #expect(judge([.repeatedWrite, .appliedTwice], max: 1).count == 1)
    #expect(judge([.repeatedWrite, .appliedTwice], max: 1, kinds: ["repeated-write"]).lossRow == nil)
  }

  @Test func oneCauseIsOneFinding() {
    #expect(judge([.appliedTwice, .repeatedWrite]).calls.findings.map(\.kind) == [.appliedTwice])
    #expect(judge([.lostUpdate, .formerHolderWrote]).calls.findings.map(\.kind) == [.formerHolderWrote])
  }

  @Test func twoMistakesShareTheirAdvice() {
    var calls = judge([.appliedTwice]).calls
    calls.findings += judge([.repeatedWrite]).calls.findings
    calls.findings[1].table = "other"
    calls.doubts = []
    #expect(calls.joiningCauses().findings.count == 2)
    #expect(calls.text.ranges(of: "A write may have taken effect").count == 1)
  }

  @Test func doubtsAboutDataCountOnlyByName() {
    #expect(judge([.lostUpdate, .repeatedWrite], max: 0).doubts == 1)
    #expect(judge([.lostUpdate], max: 0, kinds: ["lost-update"]).doubts == 1)
  }
}
