import Client
import EmbeddedFiles
import Environment
import History
import Testing

@testable import Drills
@testable import Load
@testable import ReportKit
@testable import Sink
@testable import Topology

struct VerdictTests {
  private static let drill = try! Drill.parse(
    """
    title: a drill
    load: {duration: 20s, rate: 10}
    timeline: [{at: 1s, fault: kill}]
    expect: {lost_acknowledged_writes: 0, unavailable_ms_max: 5, errors_max: 2, p99_ms_max: 10, converged_within_s: 3}
    """, source: "test")

  private func evidence(answers: Int = 150, errors: Int = 0) -> DrillEvidence {
    let times = LatencySummary()
    var total = OperationReport(kind: "all", latency: times, serviceTime: times)
    (total.count, total.errors) = (answers + errors, errors)
    total.latency.count = total.count
    total.latency.p99Ms = 7
    let load = RunReport(
      settings: RunSettings(workload: "registers", seed: 1, endpoints: [], clients: 1, durationMs: 0, warmUpMs: 0),
      startedAt: "", elapsedMs: 20_000, total: total, cpuMicrosecondsPerOperation: 0)
    let answer = HistoryEntry(
      client: "c", .delete, keys: ["a"], invoked: 0, returned: 4_000_000, outcome: .ok)
    let kill = FaultEvidence(
      action: KillProcess(names: ["n1"]), band: FaultBand(text: "kill n1", fromSeconds: 1, toSeconds: 4, gap: nil))
    var evidence = DrillEvidence(load: load, history: [answer], faults: [kill], convergence: Convergence(seconds: 1))
    (evidence.lost, evidence.ledgerWrites) = ([], 500)
    return evidence
  }

  private func verdict(_ change: (inout DrillEvidence) -> Void = { _ in }) -> DrillReport.Verdict {
    var evidence = evidence()
    change(&evidence)
    return DrillReport(Self.drill, evidence).verdict
  }

  @Test func whatKeepsEveryBoundHasHeld() { #expect(verdict() == .held) }

  @Test func aFaultThatTheLoadDidNotFeelIsNotProven() {
    var unfelt: DrillEvidence = evidence()
    #expect(DrillReport(Self.drill, unfelt).bands[0].gap == nil)
    unfelt.use = LoadUse(idle: ["n1"])
    #expect(DrillReport(Self.drill, unfelt).bands[0].gap == "'kill n1' affected nothing that the load uses")
  }

  @Test func eachExpectationCanBeMissed() {
    #expect(verdict { $0.lost = ["1-1-1"] } == .missed)
    #expect(
      verdict { $0.unread = Ledger.Unread(count: 1, reason: "503") } == .missed, "what cannot be read may be lost")
    #expect(verdict { $0.history[0].returned = 5_000_001 } == .missed)
    #expect(verdict { $0 = evidence(errors: 3) } == .missed)
    #expect(verdict { $0.load.total.latency.p99Ms = 10.1 } == .missed)
    #expect(verdict { $0.convergence = Convergence(seconds: 3.1) } == .missed)
    #expect(verdict { $0.convergence = Convergence(obstacle: "n1 is down") } == .missed)
  }

  /// For fourteen seconds nobody gets an answer; all else is as it should be.
  @Test(arguments: BuiltIn.drills.names) func everyShippedDrillSeesAnOutage(name: String) throws {
    var evidence = evidence(answers: 3_000, errors: 5_000)
    evidence.load.total.latency.p99Ms = 10_000
    evidence.history[0].returned = 14_000_000_000
    evidence.mirror = .compared(MirrorCheck(items: 3, mirrored: 3, differences: []), seconds: 1)
    evidence.regions = .equal(items: 3, seconds: 1)
    evidence.replication = ReplicationWatch.Finding(items: 200, longestMs: 14_000, way: "a to b")
    evidence.stream = .read(records: 500, missing: [])
    evidence.elections = 0
    #expect(DrillReport(try Drill.load(name), evidence).verdict == .missed)
  }

  @Test func aMirrorIsEqualOnlyWhereItHasEveryItemAsItIs() throws {
    let drill = try Drill.parse(
      "title: a\nload: {duration: 20s, rate: 10}\ntimeline: [{at: 1s, fault: kill}]\nexpect: {sink_equal: true}\n",
      source: "test")
    func verdict(_ mirror: MirrorFinding?) -> DrillReport.Verdict {
      var evidence = evidence()
      evidence.mirror = mirror
      return DrillReport(drill, evidence).verdict
    }
    func compared(_ items: Int, _ mirrored: Int, _ differences: [String] = []) -> MirrorFinding {
      .compared(MirrorCheck(items: items, mirrored: mirrored, differences: differences), seconds: 1)
    }
    #expect(verdict(compared(3, 3)) == .held)
    #expect(verdict(compared(3, 2)) == .missed)
    #expect(verdict(compared(3, 3, ["a b"])) == .missed)
    #expect(verdict(.behind("the mirror did not catch up in 20 s")) == .missed)
    #expect(verdict(.notCompared("the secret for hashes is not set")) == .invalid)
    #expect(verdict(nil) == .invalid, "an endpoint shows no mirror")
    var unused = evidence()
    unused.mirror = compared(3, 3, ["PATIENT#17"])
    #expect(!"\(DrillReport(drill, unused).results)".contains("PATIENT"))
    (unused.mirror, unused.isMirrorUsed) = (compared(3, 3), false)
    #expect(DrillReport(drill, unused).verdict == .invalid, "nothing was written that could have been mirrored")
  }

  @Test(arguments: [(60, false), (2_000_000_000, true)])
  func aLoadFeedsTheMirrorOnlyIfItsOperationsWrite(writesPerMonth: Int, feeds: Bool) throws {
    var drill = Self.drill
    drill.expectations = []
    drill.load.workload = "ris-day"
    drill.load.overrides = ["patients=1", "studies=0", "readsPerMonth=2000000000", "writesPerMonth=\(writesPerMonth)"]
    let plan = try DrillCourse.plan(of: drill, Endpoint.list("http://127.0.0.1:1"), "us-east-1")
    #expect(plan.writes == feeds)
  }

  @Test func regionsAreEqualOnlyWhereTheyWereFoundSo() throws {
    let text = "title: a\nload: {duration: 20s, rate: 10}\ntimeline: [{at: 1s, fault: kill}]\n"
    let drill = try Drill.parse("\(text)expect: {regions_equal: true}\n", source: "test")
    func verdict(_ regions: RegionsFinding?) -> DrillReport.Verdict {
      var evidence = evidence()
      evidence.regions = regions
      return DrillReport(drill, evidence).verdict
    }
    #expect(verdict(.equal(items: 3, seconds: 1)) == .held)
    #expect(verdict(.different("eu-west-1 lacks 1 item")) == .missed)
    #expect(verdict(nil) == .invalid, "an endpoint shows one region")
    #expect(verdict(.equal(items: 0, seconds: 1)) == .invalid, "nothing is equal to nothing")
  }

  @Test func errorsMayBeAShareOfTheOperations() throws {
    let text = "title: a\nload: {duration: 20s, rate: 10}\ntimeline: [{at: 1s, fault: kill}]\n"
    let drill = try Drill.parse("\(text)expect: {errors_max: 2%}\n", source: "test")
    #expect(DrillReport(drill, evidence(answers: 147, errors: 3)).verdict == .held)
    #expect(DrillReport(drill, evidence(answers: 146, errors: 4)).verdict == .missed)
  }

  /// What it has measured until then is told, and nothing is judged by it: a fault that was cut short proves nothing.
  @Test func anInterruptedDrillTellsHowFarItCame() {
    var evidence = evidence(errors: 3)
    evidence.interruption = "interrupted after 7.3 of 20 s"
    evidence.lost = nil
    let report = DrillReport(Self.drill, evidence)
    #expect(report.verdict == .invalid && report.results.allSatisfy { $0.isHeld == nil })
    #expect(report.summary(isColoured: false).contains("proves nothing: interrupted after 7.3 of 20 s"))
  }

  @Test func thePageNamesTheTopologyThatWasDrilledOrNone() {
    var evidence = evidence()
    evidence.load.settings.endpoints = ["http://127.0.0.1:8000"]
    #expect(DrillReport(Self.drill, evidence).html.contains("drill test, at http://127.0.0.1:8000"))
    #expect(String(decoding: DrillReport(Self.drill, evidence).json, as: UTF8.self).contains(#""topology":null"#))
    evidence.topology = "bare"
    #expect(DrillReport(Self.drill, evidence).html.contains("drill test, topology bare"))
  }

  @Test func whatIsLateOrNeverSentIsNotAnsweredWell() {
    var evidence = evidence()
    evidence.load.total.answeredWell = 120
    evidence.load.missed = 50
    let report = DrillReport(Self.drill, evidence)
    #expect(report.html.contains("60.000 %"), "120 of 200 that were due")
    #expect(report.summary(isColoured: false).contains("answered well: 60.000 % of what was due"))
  }

  @Test func aThinRunProvesNothing() {
    #expect(verdict { $0 = evidence(answers: 99) } == .invalid)
    #expect(verdict { $0.ledgerWrites = 99 } == .invalid)
    #expect(verdict { $0 = evidence(answers: 99, errors: 3) } == .missed, "what was seen is seen")
  }

  @Test func anExpectationThatWasNotMeasuredIsNotHeld() {
    var evidence = evidence()
    evidence.convergence = nil
    let report = DrillReport(Self.drill, evidence)
    #expect(report.verdict == .invalid)
    #expect(report.gaps == ["'converged_within_s: 3' was not measured: an endpoint shows no replicas"])
  }

  /// A service that stands still for 4 of 10 seconds: few operations are late, and many were never sent.
  @Test func whatWasNeverSentOrCameTooLateIsAnError() {
    #expect(verdict { $0.load.total.unsent = 3 } == .missed)
    #expect(verdict { $0.load.total.answeredWell = 147 } == .missed)
    #expect(verdict { $0.load.total.answeredWell = 148 } == .held, "two may fail")
    var evidence = evidence()
    (evidence.load.total.unsent, evidence.load.total.answeredWell) = (50, 140)
    let report = DrillReport(Self.drill, evidence)
    #expect(report.results[2].measured == "60")
    #expect(report.results[2].evidence.hasSuffix("10 came later than 1 s, 50 were never sent"))
    #expect(report.results[3].isHeld == false && report.results[3].measured == "no end")
  }

  @Test func aSelftestIsRedOnlyByWhatItsFileNames() throws {
    var drill = Self.drill
    drill.removedSafeguard = RemovedSafeguard(
      without: "a copy", overrides: [], endpoints: 1, missed: [.lostAcknowledgedWrites, .errorsMax])
    func isRed(_ evidence: DrillEvidence) -> Bool { SelftestReport(drill, DrillReport(drill, evidence)).isRed }
    var lost = evidence(errors: 3)
    lost.lost = ["1-1-1"]
    #expect(isRed(lost))
    #expect(!isRed(evidence()) && !isRed(evidence(errors: 3)), "each of them has to be missed")
    var late = evidence()
    late.convergence = Convergence(obstacle: "n1 is down")
    #expect(!isRed(late), "red for another reason is no proof")
    let failed = SelftestReport(drill, failure: "no cluster")
    #expect(!failed.isRed)
    let text = SelftestReport.summary([SelftestReport(drill, DrillReport(drill, lost)), failed])
    #expect(text.contains("1 of 2 drills did not turn red") && text.contains("FAILED") && !text.contains("BLIND"))
    var unproven = evidence()
    unproven.ledgerWrites = 99
    let invalid = SelftestReport.summary([SelftestReport(drill, DrillReport(drill, unproven))])
    #expect(invalid.contains("INVALID") && !invalid.contains("BLIND"))
    #expect(SelftestReport.summary([SelftestReport(drill, DrillReport(drill, evidence()))]).contains("BLIND"))
  }

  @Test func aHistoryThatIsWrongIsEvidence() throws {
    let drill = try Drill.parse(
      "title: a\nload: {duration: 20s}\ntimeline: [{at: 1s, fault: kill}]\nexpect: {linearizable: true}\n",
      source: "test")
    var evidence = evidence(answers: 9_000)
    evidence.history = [
      HistoryEntry(client: "c", .put(.number(1)), keys: ["a"], invoked: 0, returned: 1, outcome: .ok),
      HistoryEntry(client: "c", .get, keys: ["a"], output: .value(nil), invoked: 2, returned: 3, outcome: .ok),
    ]
    let report = DrillReport(drill, evidence)
    #expect(report.verdict == .missed)
    #expect(report.html.contains("not linearizable at key"))
    #expect(report.summary(isColoured: false).hasPrefix("MISSED  a (test)"))
  }

  @Test func whatAReportHoldsIsNoHTML() {
    var evidence = evidence()
    evidence.faults[0].band.text = "kill <n1>"
    let page = DrillReport(Self.drill, evidence).html
    #expect(page.contains("kill &lt;n1&gt;"))
    #expect(page.contains("Operations that failed after all retries."), "A reader knows no keys.")
    #expect(!page.contains("<n1>"))
  }
}
