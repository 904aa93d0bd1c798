import Load
import ReportKit
import Settings
import Testing

@testable import CallAnalysis
@testable import Drills
@testable import OS

/// n1 leads the hashes below 100, n2 the others, and n3 follows. A fault is in force from 4.1 s to 10 s.
struct ApplicationVerdictTests {
  private static let routes = CallRoutes(shards: [
    ShardSeat(region: "us", hashes: 0...99, leader: "n1", nodes: ["n1", "n2", "n3"]),
    ShardSeat(region: "us", hashes: 100...199, leader: "n2", nodes: ["n1", "n2", "n3"]),
    ShardSeat(region: "eu", hashes: 0...199, leader: "e1", nodes: ["e1"]),
  ])

  private static func call(_ kind: CallKind = .write, hash: UInt64? = 5, at: Double = 5) -> CallSighting {
    CallSighting(
      fromSeconds: at, toSeconds: at + 0.01, region: "us", coordinators: ["c1"], operation: "PutItem", table: "orders",
      kind: kind, hash: hash)
  }

  private func report(
    _ action: any DrillFault = KillProcess(names: ["n1"]), _ calls: [CallSighting] = [Self.call()], keys: String = "",
    notes: [String] = [],
    _ change: (inout ApplicationEvidence) -> Void = { _ in }
  ) throws -> ApplicationDrillReport {
    var drill = try Drill.parse("title: <b>\ntimeline: [{at: 4s, fault: kill}]\n\(keys)", source: "test")
    drill.application.command = ["<i>", "--password=secret"]
    var evidence = ApplicationEvidence(origin: .now, seconds: 13, runs: [CommandRun(fromSeconds: 0, toSeconds: 13)])
    let band = FaultBand(text: action.text, fromSeconds: 4, toSeconds: 10.5, gap: nil)
    evidence.faults = [
      FaultEvidence(action: action, band: band, inForceSeconds: 4.1, easedSeconds: 10, routes: Self.routes)
    ]
    change(&evidence)
    var seen = ApplicationReport()
    (seen.sightings, seen.notes) = (calls, notes)
    return ApplicationDrillReport(drill, evidence, seen)
  }

  @Test func onlyCallsWhileTheFaultIsInForceCount() throws {
    #expect(try report().verdict == .held)
    for time in [1, 4.01, 10.2, 12] {
      #expect(try report(KillProcess(names: ["n1"]), [Self.call(at: time)]).verdict == .invalid)
    }
    #expect(try report(KillProcess(names: ["c1"]), [Self.call(.control)]).verdict == .invalid)
  }

  @Test func aBusyMachineExcusesOnlyTimes() throws {
    func cause(_ change: (inout ApplicationEvidence) -> Void) throws -> DrillCause? {
      let found = try report(keys: "expect: {converged_within_s: 1}") {
        $0.machine = CauseTests.machine()
        $0.convergence = Convergence(seconds: 1.5)
        change(&$0)
      }
      return found.cause
    }
    #expect(try cause { _ in } == .busy)
    #expect(try cause { $0.machine = MachineNoise() } == .time)
    #expect(try cause { $0.runs[0].failure = "exited with 1" } == .failure)
    #expect(try cause { $0.convergence = Convergence(seconds: 0.5, sawDifference: true) } == .safety)
    #expect(try cause { $0.isInterrupted = true } == .unproven)
    #expect(try report(keys: "afterwards: check") { $0.afterwards = .timedOut }.cause == .safety)
  }

  @Test func aCallThatTheKillItselfBrokeIsReported() throws {
    var (earlier, broken) = (Self.call(at: 1), Self.call(at: 4.01))
    (earlier.isFailed, broken.isFailed) = (true, true)
    let summary = try report(KillProcess(names: ["c1"]), [earlier, broken, Self.call()]).summary(isColoured: false)
    #expect(summary.contains("; 1 more failed while the fault began"))
    #expect(try !report().summary(isColoured: false).contains("more failed"))
  }

  @Test func aCallMustNeedWhatWasBroken() {
    let (read, write, scan) = (Self.call(.read), Self.call(), Self.call(.read, hash: nil))
    let cases: [(any DrillFault, CallSighting, Bool)] = [
      (KillProcess(names: ["n1"]), read, true), (KillProcess(names: ["n3"]), read, false),
      (KillProcess(names: ["n3"]), write, true),
      (KillProcess(names: ["c1"]), read, true), (KillProcess(names: ["c2"]), write, false),
      (KillProcess(names: ["e1"]), write, false),
      (KillProcess(names: ["sink"]), write, false), (SlowDisk(names: ["n1"], ms: 5), read, false),
      (SlowDisk(names: ["n1"], ms: 5), write, true),
      (Partition(groups: [["n2"], ["n3"]]), write, false), (Isolate(from: ["c1"], to: ["n1"]), read, true),
      (KillProcess(names: ["n1"]), scan, false), (KillProcess(names: ["n1", "n2"]), scan, true),
    ]
    for (action, call, isMet) in cases {
      #expect(Self.routes.meets(call, action) == isMet, "\(action.text), \(call.kind)")
    }
  }

  @Test func writesReachOtherRegionsAndTheMirror() {
    var routes = Self.routes
    (routes.replicas, routes.mirroredTable, routes.mirrorProcesses) = (["orders": ["us", "eu"]], "orders", ["sink"])
    for action: any DrillFault in [
      KillProcess(names: ["e1"]), KillProcess(names: ["sink"]), Partition(groups: [["n1"], ["e1"]]),
    ] {
      #expect(routes.meets(Self.call(), action) && !routes.meets(Self.call(.read), action))
    }
  }

  @Test func aLeaderIsNotMetAsTheFollowerOfAnotherShard() throws {
    let other = Self.call(hash: 150)
    #expect(
      try report(KillProcess(names: ["n1"]), [other]) { $0.faults[0].routes?.aimedLeader = "n1" }.verdict == .invalid)
    #expect(Self.routes.leaders(of: [other, Self.call(hash: nil)]) == ["n2"])
  }

  @Test func aRuleMustChangeACallOfTheApplication() throws {
    let action = InjectErrors(rule: try ErrorRule(parsing: "{table: orders}", file: "test"))
    var changed = Self.call()
    changed.isInjected = true
    #expect(try report(action, [changed]) { $0.faults[0].changedCalls = 1 }.verdict == .held)
    #expect(try report(action, [Self.call()]) { $0.faults[0].changedCalls = 1 }.verdict == .invalid)
    #expect(try report(action, [changed]) { $0.faults[0].changedCalls = 0 }.verdict == .invalid)
    #expect(try report(action, [changed]).verdict == .invalid, "somebody else removed it")
    #expect(try report(KillProcess(names: ["n1"]), [changed]).verdict == .invalid)
  }

  @Test func aCallOnTablesMeetsOnlyAnOutageOrARuleThatNamesIt() throws {
    var call = Self.call(.control, hash: nil)
    call.operation = "CreateTable"
    let outage = try report(KillProcess(names: ["n1", "n2", "n3"]), [call])
    #expect(outage.verdict == .held && outage.summary(isColoured: false).contains("only CreateTable"))
    #expect(try report(KillProcess(names: ["n1"]), [call]).verdict == .invalid)
    call.isInjected = true
    for (rule, isMet) in [("{calls: 2}", false), ("{operation: CreateTable}", true)] {
      #expect(Self.routes.meets(call, InjectErrors(rule: try ErrorRule(parsing: rule, file: "test"))) == isMet)
    }
  }

  @Test func aCallThatTimedOutHasMetADelay() throws {
    var call = Self.call()
    call.isAbandoned = true
    for (rule, isMet) in [("{error: delay}", true), ("{error: delay, table: carts}", false), ("{calls: 1}", false)] {
      #expect(Self.routes.meets(call, InjectErrors(rule: try ErrorRule(parsing: rule, file: "test"))) == isMet)
    }
  }

  @Test(arguments: [("DescribeStream", 3, true), ("DescribeStream", 0, false), ("DeleteTable", 3, false)])
  func aDescriptionThatWaitsHasMetAnOutage(operation: String, seconds: Double, isMet: Bool) {
    var call = Self.call(.control, hash: nil)
    (call.operation, call.toSeconds) = (operation, call.fromSeconds + seconds)
    #expect(Self.routes.meets(call, KillProcess(names: ["n1", "n2", "n3"])) == isMet)
  }

  @Test func recoveryEndsWithTheNextWriteInAnyRegion() throws {
    let kill = KillProcess(names: ["n1", "n2", "n3", "c1"])
    var (broken, refused, abroad) = (Self.call(at: 4), Self.call(), Self.call(at: 6))
    (broken.isFailed, broken.isInjected, refused.isFailed) = (true, true, true)
    (abroad.region, abroad.coordinators) = ("eu", ["c9"])
    for (calls, text) in [
      ([broken, abroad], "recovery took 2.01 s, in eu"),
      ([refused, Self.call(at: 12)], "7.01 s, in us and only after the fault's end"),
      ([refused, Self.call(.read, at: 12)], "not seen to recover"),
    ] {
      #expect(try report(kill, calls).sheet.bands[0].use?.hasSuffix(text) == true)
    }
    #expect(try report(kill, [abroad]).verdict == .invalid)
    #expect(CallRoutes.activeRegion(of: [abroad, abroad, refused]) == "eu")
  }

  @Test(arguments: ["expect: {p99_ms_max: 5}", "load: {duration: 9s}\nexpect: {linearizable: true}", "traffic: send"])
  func whatWasNotCheckedDoesNotHold(keys: String) throws {
    let report = try report(keys: keys)
    #expect(report.verdict == .invalid && report.checks.checks.contains { $0.outcome == .unchecked })
  }

  @Test func everyPartOfTheProofIsNeeded() throws {
    let changes: [(inout ApplicationEvidence) -> Void] = [
      { $0.faults = [] }, { $0.runs = [] }, { $0.isInterrupted = true }, { $0.obstacle = "it ended" },
      { $0.surprises = ["n2 died"] }, { $0.faults[0].band.gap = "n1 runs" }, { $0.faults[0].lateSeconds = 3 },
    ]
    for change in changes { #expect(try report(keys: "", change).verdict == .invalid) }
    #expect(try report(keys: "afterwards: check").verdict == .invalid)
    #expect(try report(DropMessages(groups: [["n1"], ["n2"]], percent: 1)).verdict == .invalid)
  }

  @Test func findingsAreNotMeasuredIfCallsCouldNotBeRead() throws {
    #expect(try report(keys: "expect: {findings_max: 0}").verdict == .held)
    #expect(try report(keys: "expect: {findings_max: 0}", notes: ["Findings may be missing."]).verdict == .invalid)
  }

  @Test func oneFailedRunOrInvariantIsMissed() throws {
    let failed = try report {
      $0.runs.insert(CommandRun(fromSeconds: 3, toSeconds: 5, failure: "exited with 1"), at: 0)
    }
    #expect(failed.verdict == .missed && failed.sheet.rows[0].evidence.hasSuffix("during 'kill n1'"))
    #expect(try report(keys: "afterwards: check") { $0.afterwards = .timedOut }.verdict == .missed)
  }

  /// A letter for each second: success, failure or no try.
  @Test(arguments: [
    ("sssssssssssss", 3, "held"), ("fffssssssssss", 3, "held"), ("sssssfsssssss", 3, "held"),
    ("ssfssfsssssss", 3, "missed"),
    ("sssss...sssss", 3, "missed"), ("sssssssss....", 3, "missed"), ("sss........ss", 20, "invalid"),
    ("fffffffffffff", 3, "invalid"),
  ]) func probesAreJudgedFromTheirFirstSuccess(letters: String, gap: Int, verdict: String) throws {
    let tries = letters.enumerated().filter { $0.element != "." }.map { second, letter in
      CommandRun(fromSeconds: Double(second), toSeconds: Double(second), failure: letter == "f" ? "failed" : nil)
    }
    let keys = "probes: [{command: x, gap_max: \(gap)s, failures_max: 10%}]"
    #expect(try report(keys: keys) { $0.probes = [tries] }.verdict.rawValue == verdict)
  }

  @Test func reportsHoldNoArgumentAndNoMarkupOfTheUser() throws {
    let report = try report()
    #expect(report.html.contains("around &lt;i&gt;") && report.html.contains("<h1>&lt;b&gt;"))
    for text in [report.html, report.summary(isColoured: false), String(decoding: report.json, as: UTF8.self)] {
      #expect(!text.contains("secret"))
    }
  }
}
