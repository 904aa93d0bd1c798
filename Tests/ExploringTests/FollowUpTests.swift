import CallAnalysis
import OS
import Testing

@testable import Exploring

/// The work must still succeed after a case.
struct FollowUpTests {
  private static func append(_ script: inout RunScript) {
    script.get("log")
    script.write("log", ["head": "id\(script.now)-\(script.record.attempts.count)"])
  }

  private let appending = RunScript.baseline(repeats: true, Self.append)

  @Test func aRestartThatDiesOfUsualLookingTablesIsAFinding() {
    var script = RunScript("unknown-outcome@PutItem.1")
    Self.append(&script)
    script.exit(1)
    script.get("log")
    script.exit(1)
    #expect(script.verdicts(appending) == ["data-destroyed"])
  }

  @Test(arguments: [(true, "data-destroyed"), (false, "")])
  func aFollowUpCountsOnlyWhereRunsWithoutFailuresSucceed(succeedsThreeTimes: Bool, verdict: String) {
    var references = appending.references
    references[1].followUps = [CommandResult(end: .exited(succeedsThreeTimes ? 0 : 1))]
    var script = RunScript("killed@PutItem.1")
    for status in [Int32(137), 0] {
      Self.append(&script)
      script.exit(status)
    }
    script.followUp {
      $0.get("log")
      $0.exit(1)
    }
    #expect(script.verdicts(Baseline(references)).joined() == verdict)
    #expect(script.result(Baseline(references)) == (succeedsThreeTimes ? .found : .held))
  }

  /// Every mix of what a first start and its restart can do.
  @Test(arguments: ["killed", "throttled", "unknown-outcome"], 0..<32)
  func noCaseWhoseRestartFailsHolds(failure: String, choices: Int) {
    func has(_ bit: Int) -> Bool { choices >> bit & 1 == 1 }
    var references = RunScript.baseline(repeats: has(0), Self.append).references
    for place in references.indices where has(1) { references[place].processes[1].end = .exited(1) }
    var script = RunScript("\(failure)@PutItem.1")
    Self.append(&script)
    script.exit(1)
    if has(2) { script.get("any") }
    if has(3) { script.write("note", ["state": "failed"]) }
    script.exit(1)
    if has(4) { script.record.processes[1].end = .timedOut }
    let result = script.result(Baseline(references))
    let isAsAfterACleanRun = choices == 0b110 && failure != "throttled"
    #expect(isAsAfterACleanRun ? result == .refused : [.found, .notJudged].contains(result))
  }

  private static func take(_ script: inout RunScript) {
    script.write("lock", ["until": script.now + 30])
    script.amend { $0.condition = "attribute_not_exists(id) OR until < :now" }
  }

  private static func report(_ script: inout RunScript) {
    take(&script)
    script.write("report", ["state": "done"])
    script.write("lock", nil)
  }

  @Test(arguments: [(true, ""), (false, "half-done")])
  func aLeaseThatIsNotReleasedMustExpire(expires: Bool, verdict: String) {
    var script = RunScript("throttled@PutItem.3")
    Self.report(&script)
    script.exit(0)
    script.followUp { later in
      later.refuse("lock")
      later.exit(0)
      later.seconds += 1_200
      if expires { Self.report(&later) } else { later.refuse("lock") }
      later.exit(0)
      later.record.processes[2].hasWaitedOutLease = true
    }
    #expect(script.verdicts(RunScript.baseline(repeats: true, Self.report)).joined() == verdict)
  }

  @Test func anEntryOfALogIsNoLock() {
    let baseline = RunScript.baseline(repeats: true) { script in
      let key = "commit \(script.record.processes.count)"
      script.write(key, ["complete": "no"])
      script.amend {
        $0.condition = "attribute_not_exists(id)"
        $0.group = "commit"
      }
      script.write(key, ["complete": "yes"])
    }
    #expect(baseline.locks.isEmpty)
  }

  @Test func aFollowUpThatRepeatsASwallowedWriteDoesNotExcuseIt() {
    func work(_ script: inout RunScript) {
      script.write("order", ["state": "packing"])
      script.amend { $0.condition = "attribute_exists(id)" }
      script.write("order", ["state": "sent"])
    }
    var script = RunScript("throttled@PutItem.2")
    work(&script)
    script.exit(0)
    script.followUp {
      work(&$0)
      $0.exit(0)
    }
    #expect(script.verdicts(RunScript.baseline(repeats: true, work)) == ["write-given-up"])
  }

  @Test(arguments: [(true, "maybe write-given-up"), (false, "write-given-up")])
  func theNextRunMayFinishACommit(finishes: Bool, verdict: String) {
    func commit(_ script: inout RunScript) {
      for place in ["draft", "final"] { script.write("commit \(script.record.processes.count)", ["path": place]) }
    }
    var script = RunScript("throttled@PutItem.2")
    commit(&script)
    script.exit(0)
    script.followUp { later in
      if finishes { later.write("commit 0", ["path": "final"]) }
      commit(&later)
      later.exit(0)
    }
    #expect(script.verdicts(RunScript.baseline(repeats: true, commit)) == [verdict])
  }

  @Test func allCasesThatLeaveOneLockAreOneFindingAndLostDataComesFirst() {
    let baseline = RunScript.baseline(repeats: true, Self.report)
    var report = ExploreReport(plan: ExplorePlan(command: ["job"]))
    var script = RunScript()
    for calls in 1...2 {
      script = RunScript("killed@PutItem.\(calls)")
      Self.take(&script)
      if calls == 2 { script.write("report", ["state": "done"]) }
      script.exit(137)
      script.refuse("lock")
      script.exit(1)
      script.record.processes[1].hasWaitedOutLease = true
      for finding in CaseFindings(baseline: baseline, run: script.record, plan: report.plan).all { report.add(finding) }
    }
    report.add(ExploreFinding(Flaw(.lostUpdate, ""), in: script.record, baseline, report.plan))
    #expect(report.proven.map(\.text.title) == [FindingKind.lostUpdate.title, "A lease outlasts the wait"])
  }

  @Test(arguments: [(86_400, "write-given-up"), (0, "maybe write-given-up")])
  func aValueThatVariesMustNotKeepItsOldOne(lead: Int, verdict: String) {
    func work(_ failures: String, at seconds: Int) -> RunScript {
      var script = RunScript(failures, items: ["user": ["until": RunScript.start + seconds + lead - 1]])
      script.seconds += Double(seconds)
      script.write("user", ["until": script.now + lead])
      script.exit(0)
      return script
    }
    let baseline = Baseline([0, 200].map { work("none", at: $0).record })
    #expect(work("throttled@PutItem.1", at: 400).verdicts(baseline) == [verdict])
  }

  @Test func aValueThatLaterRunsShowToVaryProvesNothing() {
    func work(_ failures: String, size: Int) -> RunRecord {
      var script = RunScript(failures)
      script.write("manifest", ["size": size])
      script.exit(0)
      return script.record
    }
    let early = Baseline([400, 400].map { work("none", size: $0) })
    var report = ExploreReport(plan: ExplorePlan(command: ["job"]))
    report.add(CaseFindings(baseline: early, run: work("lost-answer@PutItem.1", size: 399), plan: report.plan).all[0])
    #expect(report.proven.count == 1)
    let found = report.proven[0]
    report.cases = [UnmetCase?.none, .restartFailed].map {
      ListedCase(failures: found.failures, result: .found, unmet: $0, findings: [found.identity])
    }
    report.describe([Baseline([400, 400, 401].map { work("none", size: $0) })], notes: [])
    #expect(report.proven.isEmpty)
    #expect(report.cases.map(\.result) == [.doubt, .notJudged])
    #expect(!report.hasHeld)
  }

  @Test(arguments: [(false, "lost-update"), (true, "maybe wrong-result")])
  func dataThatBothOrdersOfTwoRequestsAgreeOnMustBeThere(ordersDiffer: Bool, verdict: String) {
    func work(_ failures: String, writes: [String]) -> RunRecord {
      var script = RunScript(failures)
      script.write("first", ["state": "done"])
      script.exit(0)
      for key in writes { script.write(key, ["state": "done"]) }
      script.exit(0)
      return script.record
    }
    let baseline = Baseline([work("none", writes: ["secret", "folder"])])
    let other = Baseline([work("none", writes: ordersDiffer ? ["note"] : ["secret", "folder"])])
    let run = work("request.1,request.2,interleaved@PutItem.1", writes: ["secret"])
    let flaws = RunJudge(baseline: baseline, run: run, otherOrder: other).flaws
    #expect(flaws.map { ($0.isProven ? "" : "maybe ") + $0.kind.rawValue } == [verdict])
  }
}
