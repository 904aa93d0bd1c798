import Testing

@testable import Exploring

struct RunJudgeTests {
  @Test(arguments: [
    (3_600, "until < :now", true, "half-done"), (3_600, "until < :now", false, "maybe half-done"),
    (3, "until < :now", false, "half-done"), (0, "until < :old", false, "maybe half-done"),
    (0, "attribute_not_exists(id)", false, "half-done"),
  ])
  func aLockIsExcusedOnlyIfItsTimeCouldNotPass(lease: Int, condition: String, hasWaited: Bool, verdict: String) {
    var script = blocked(lease: lease, condition: condition)
    #expect(RunJudge(baseline: locking(lease: lease), run: script.record).mayAwaitLease)
    script.seconds += 5
    script.refuse("lock", condition: condition)
    script.exit(1)
    script.record.processes[2].hasWaitedOutLease = hasWaited
    #expect(script.verdicts(locking(lease: lease)) == [verdict])
  }

  @Test func aLeaseThatEndsGetsNoSuspicion() {
    var script = blocked(lease: 60, condition: "until < :now")
    script.seconds += 1_200
    script.write("lock", ["until": script.now + 60])
    script.write("lock", nil)
    script.exit(0)
    #expect(script.verdicts(locking(lease: 60)).isEmpty)
  }

  @Test(arguments: ["lock", "profile"])
  func onlyAnItemThatIsUsuallyReleasedGetsAdviceOnLocks(writtenLast: String) throws {
    let baseline = RunScript.baseline { script in
      script.write("lock", ["until": script.now + 60])
      script.amend { $0.condition = "attribute_not_exists(id)" }
      script.write(writtenLast, ["state": "done"])
    }
    let run = blocked(lease: 60, condition: "attribute_not_exists(id)").record
    let flaw = try #require(RunJudge(baseline: baseline, run: run).flaws.first)
    let finding = ExploreFinding(flaw, in: run, baseline, ExplorePlan(command: ["job"]))
    #expect(finding.text.advice.hasPrefix("A lock") == (writtenLast == "lock"))
  }

  private func locking(lease: Int) -> Baseline {
    RunScript.baseline(repeats: true) {
      $0.get("lock")
      $0.write("lock", ["until": $0.now + lease])
      $0.write("lock", nil)
    }
  }

  private func blocked(lease: Int, condition: String) -> RunScript {
    var script = RunScript("killed@PutItem.1")
    script.write("lock", ["until": script.now + lease])
    script.exit(137)
    script.refuse("lock", condition: condition)
    script.exit(1)
    return script
  }

  @Test(arguments: [(680, "half-done"), (500, "maybe half-done")])
  func aRefundWithoutAPaymentIsNoRecordOfTheFailure(credit: Int, verdict: String) {
    let items: [String: RunScript.Attributes] = ["account": ["credit": 500]]
    let baseline = RunScript.baseline(items: items) {
      $0.write("account", ["credit": 320])
      $0.write("rental", ["state": "paid"])
    }
    var script = RunScript("throttled@PutItem.1", items: items)
    script.write("account", ["credit": 320])
    script.write("account", ["credit": credit])
    script.write("rental", ["state": "cancelled", "updated": RunScript.start])
    script.exit(1)
    script.get("rental")
    script.exit(0)
    #expect(script.verdicts(baseline) == [verdict])
  }

  @Test(arguments: [
    (false, "sold out", ""), (true, "sold out", "maybe half-done"),
    (false, "NameError: name 'seat' is not defined", "crashed"), (false, "KeyError: 'seat'", "maybe crashed"),
  ])
  func aCopyThatFailsIsJudgedToo(isCharged: Bool, output: String, verdict: String) {
    func book(_ script: inout RunScript) {
      script.write("till", ["cents": 100])
      script.write("seat", ["guest": "ann"])
    }
    var script = RunScript("interleaved@PutItem.2")
    book(&script)
    script.exit(0)
    if isCharged { script.write("till", ["cents": 200]) }
    script.refuse("seat")
    script.exit(1)
    script.record.processes[1].output = output
    #expect(script.verdicts(RunScript.baseline(book)).joined() == verdict)
  }

  @Test(arguments: [(true, "crashed"), (false, "")])
  func aCopyMustNotReportAnErrorForWorkThatIsStored(isStored: Bool, verdict: String) {
    func append(_ script: inout RunScript) { script.write("row \(script.record.processes.count)", ["state": "new"]) }
    var script = RunScript("interleaved@PutItem.1")
    append(&script)
    script.exit(0)
    if isStored { append(&script) }
    script.exit(1)
    #expect(script.verdicts(RunScript.baseline(repeats: true, append)).joined() == verdict)
  }

  @Test func twoCopiesMayDeleteOneItem() {
    let items: [String: RunScript.Attributes] = ["session": ["user": "ann"]]
    let work: (inout RunScript) -> Void = {
      $0.get("session")
      $0.write("session", nil, as: "BatchWriteItem")
    }
    var script = RunScript("interleaved@BatchWriteItem.2", items: items)
    script.get("session")
    script.exit(0)
    work(&script)
    script.write("session", nil, as: "BatchWriteItem")
    script.record.attempts[3].process = 0
    script.exit(0)
    #expect(script.verdicts(RunScript.baseline(items: items, work)).isEmpty)
  }
}
