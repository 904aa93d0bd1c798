import Environment
import History
import Testing

@testable import Drills
@testable import Load
@testable import ReportKit

/// A key is silent for 1.4 s from the start, and 1 s is allowed. Other programs crowd the machine.
struct CauseTests {
  private static func drill(_ more: String = "") -> Drill {
    try! Drill.parse(
      """
      title: a drill
      load: {duration: 20s, rate: 10}
      timeline: [{at: 4s, fault: kill}]
      expect: {lost_acknowledged_writes: 0, unavailable_ms_max: 1000, errors_max: 0, converged_within_s: 3\(more)}
      selftest: {without: a copy, topology: one-copy, missed: [unavailable_ms_max]}
      """, source: "test")
  }

  static func machine(in stalled: Range<Int> = 0..<20, busy: Double = 1, others: Double = 0.9) -> MachineNoise {
    let samples = (0..<20).map { (second: Int) -> MachineNoise.Sample in
      let stallMs: Double = stalled.contains(second) ? 100 : 0
      return MachineNoise.Sample(
        fromSeconds: Double(second), toSeconds: Double(second + 1), busyShare: busy, othersShare: others,
        stalledMs: stallMs * 8, longestStallMs: stallMs)
    }
    return MachineNoise(samples: samples)
  }

  private func report(of drill: Drill = Self.drill(), _ change: (inout DrillEvidence) -> Void = { _ in }) -> DrillReport
  {
    var total = OperationReport(kind: "all", latency: LatencySummary(), serviceTime: LatencySummary())
    total.count = 200
    let load = RunReport(
      settings: RunSettings(workload: "registers", seed: 1, endpoints: [], clients: 1, durationMs: 0, warmUpMs: 0),
      startedAt: "", elapsedMs: 20_000, total: total, cpuMicrosecondsPerOperation: 0)
    let answer = HistoryEntry(client: "c", .delete, keys: ["a"], invoked: 0, returned: 1_400_000_000, outcome: .ok)
    let kill = FaultEvidence(
      action: KillProcess(names: ["n1"]), band: FaultBand(text: "kill n1", fromSeconds: 4, toSeconds: 8, gap: nil))
    var evidence = DrillEvidence(load: load, history: [answer], faults: [kill], convergence: Convergence(seconds: 1))
    evidence.lost = []
    evidence.ledgerWrites = 500
    evidence.machine = Self.machine()
    change(&evidence)
    return DrillReport(drill, evidence)
  }

  private var held: DrillReport { report { $0.history[0].returned = 1 } }
  private var lost: DrillReport { report { $0.lost = ["1-1-1"] } }
  private var slow: DrillReport { report { $0.machine = MachineNoise() } }

  @Test func everyReportNamesTheCauseAndKeepsTheVerdict() {
    let cases: [(DrillReport, DrillCause)] = [(lost, .safety), (slow, .time), (report(), .busy)]
    for (report, cause) in cases {
      let json = String(decoding: report.json, as: UTF8.self)
      let junit = JUnitSummary.text([report.checks])
      #expect(report.summary(isColoured: false).hasPrefix("MISSED  a drill (test): \(cause.text)\n"))
      #expect(json.contains("\"verdict\":\"missed\",\"cause\":\"\(cause.rawValue)\""))
      #expect(junit.contains("type=\"\(cause.rawValue)\"") && junit.contains("value=\"\(cause.rawValue)\""))
      #expect(report.html.contains("The cause is \(cause.text)."))
    }
    #expect(held.verdict == .held && held.cause == nil)
  }

  @Test func onlyStallsByOthersAroundTheWaitExplainIt() {
    for machine in [Self.machine(others: 0.1), Self.machine(busy: 0.6, others: 0.55), Self.machine(in: 10..<20)] {
      #expect(report { $0.machine = machine }.cause == .time)
    }
  }

  @Test func aQuotaCountsOnlyIfItRanOutBeforeTheFault() {
    var machine = Self.machine(busy: 0.1, others: 0)
    machine.firstFaultSeconds = 4
    let overrun = Overrun(excessMs: 400, fromSeconds: 5, toSeconds: 7)
    for second in 3..<20 { machine.samples[second].isThrottled = true }
    #expect(!machine.explains(overrun))
    for second in 0..<3 { machine.samples[second].isThrottled = true }
    #expect(machine.explains(overrun))
    let found = report { $0.machine = machine }
    #expect(found.cause == .busy && found.brief.contains("quota ran out in 100 %"))
  }

  @Test func aQuotaIsFoundInBothVersionsOfControlGroups() {
    let first = ProcessorQuota(groups: "3:cpuset:/other\n1:cpu,cpuacct:/job\n")
    #expect(first.statPaths == ["/sys/fs/cgroup/cpu/cpu.stat", "/sys/fs/cgroup/cpu/job/cpu.stat"])
    #expect(ProcessorQuota(groups: "0::/\n").statPaths == ["/sys/fs/cgroup/cpu.stat"])
    #expect(ProcessorQuota.throttleCount(in: "nr_periods 1194\nnr_throttled 1186\nnr_bursts 0\n") == 1_186)
    #expect(ProcessorQuota.throttleCount(in: "usage_usec 7\n") == 0)
  }

  @Test func shortStallsExplainNoOutage() {
    #expect(report { $0.history[0].returned = 6_000_000_000 }.cause == .time)
    #expect(report { $0.convergence = Convergence(obstacle: "n1 is down") }.cause == .time)
    #expect(!Self.machine(in: 3..<4).explains(Overrun(excessMs: 900)))
    #expect(!Self.machine().explains(Overrun(excessMs: 300, share: 0.5)))
  }

  @Test func oneBadSecondExplainsNoMedian() {
    func cause(_ stalled: Range<Int>) -> DrillCause? {
      let found = report(of: Self.drill(", assert: [p50<10ms]")) { evidence in
        evidence.machine = Self.machine(in: stalled)
        evidence.load.total.latency.p50Ms = 30
        evidence.load.seconds = (1...20).map { SecondReport(atSeconds: Double($0), total: SecondValues(maxMs: 50)) }
      }
      return found.cause
    }
    #expect(cause(0..<1) == .time)
    #expect(cause(0..<20) == .busy)
  }

  @Test func slowSuccessesAreTimesAndErrorsAreFailures() {
    func cause(_ stalled: Range<Int>) -> DrillCause? {
      let found = report { evidence in
        evidence.machine = Self.machine(in: stalled)
        evidence.load.total.answeredWell = 193
        evidence.load.seconds = [2.0, 15].map { SecondReport(atSeconds: $0, total: SecondValues(maxMs: 1_300)) }
      }
      return found.cause
    }
    #expect(cause(0..<20) == .busy)
    #expect(cause(0..<5) == .time)
    #expect(report { $0.load.total.errors = 1 }.cause == .failure)
  }

  /// The wait grows for ten seconds, and then shrinks.
  @Test func stallsExplainAQueueButNoStandstill() {
    func cause(_ stalled: Range<Int>, isAnswering: Bool) -> DrillCause? {
      let seconds = (1...19).map { (second: Int) -> SecondReport in
        let ms = Double(min(second, 20 - second)) * 900
        let values = isAnswering ? SecondValues(p50Ms: ms, maxMs: ms) : SecondValues()
        return SecondReport(atSeconds: Double(second), total: values, backlog: Backlog(longestMs: ms))
      }
      let found = report { evidence in
        evidence.machine = Self.machine(in: stalled)
        evidence.load.total.answeredWell = 20
        evidence.load.seconds = seconds
      }
      return found.cause
    }
    #expect(cause(0..<10, isAnswering: true) == .busy)
    #expect(cause(0..<2, isAnswering: true) == .time)
    #expect(cause(0..<10, isAnswering: false) == .time)
  }

  @Test func aLateStepIsExplainedLikeAWait() {
    #expect(report { $0.faults[0].lateSeconds = 1.5 }.cause == .busy)
    #expect(report { $0.faults[0].band.toSeconds = 20.5 }.cause == .busy)
    #expect(report { $0.faults[0].lateSeconds = 4 }.cause == .unproven)
  }

  @Test func aThinLoadNeedsLongStalls() {
    #expect(report { $0.load.total.count = 90 }.cause == .busy)
    let thin = report {
      $0.load.total.count = 90
      $0.machine = Self.machine(in: 0..<2)
    }
    #expect(thin.cause == .unproven)
  }

  @Test func brokenOrUncheckedSafetyIsNeverRepeated() {
    let cases: [(DrillReport, DrillCause)] = [
      (lost, .safety), (slow, .time),
      (report { $0.unread = Ledger.Unread(count: 1, reason: "503") }, .safety),
      (report { $0.convergence?.sawDifference = true }, .safety),
      (report { $0.ledgerWrites = 99 }, .unproven),
      (report { $0.surprises = ["n3 was down at the end"] }, .unproven),
    ]
    for (report, cause) in cases {
      var attempts = DrillAttempts(retriesMax: 3)
      let last = attempts.take(report)?.cause
      #expect(last == cause)
    }
  }

  @Test func replicasThatDifferedForAWhileBreakSafety() {
    let found = report {
      $0.history[0].returned = 1
      $0.convergence = Convergence(seconds: 1, sawDifference: true)
    }
    #expect(found.verdict == .missed && found.cause == .safety)
    #expect(JUnitSummary.text([found.checks]).contains("type=\"safety\""))
  }

  @Test func theLastAttemptDecidesAndShowsTheOthers() throws {
    for second in [held, lost, report()] {
      var attempts = DrillAttempts(retriesMax: 1)
      let isRepeated = attempts.take(report()) == nil
      let taken = attempts.take(second) as? DrillReport
      let last = try #require(taken)
      #expect(isRepeated && last.cause == second.cause)
      for text in [last.summary(isColoured: false), last.html, JUnitSummary.text([last.checks])] {
        #expect(text.contains("attempt 1") && text.contains("measured 1400 ms"))
      }
      #expect(String(decoding: last.json, as: UTF8.self).contains("\"earlierAttempts\":[{\"drill\""))
    }
  }

  @Test func noiseTurnsNoSelftestRedAndIsNotShrunk() {
    let test = SelftestReport(Self.drill(), report())
    #expect(!test.isRed && SelftestReport.summary([test]).contains("BUSY"))
    #expect(SelftestReport(Self.drill(), slow).isRed)
    #expect(!SelftestReport.Finding(.outage, report()).isSeen)
    #expect(lost.missedUnderFaults == ["lost_acknowledged_writes: 0"])
  }

  @Test func aTimeFactorLoosensOnlyWaits() {
    var drill = Self.drill()
    drill.loosenTimes(by: 2)
    #expect(drill.answerWithin == Span.seconds(2))
    #expect(report(of: drill).verdict == .held && report(of: drill).html.contains("multiplied by 2"))
    let others = [Expectation(.lostMsMax, 5), Expectation(.errorsMax, 5), Expectation(.lostCommits, 5)]
    drill.expectations = others
    drill.loosenTimes(by: 2)
    #expect(drill.expectations == others)
  }

  @Test func aSlowLookupIsNoWrongOne() {
    var tally = LookupTally()
    tally.fail("no answer", isTimeout: true)
    #expect(tally.finding(cacheFailures: 1).measures[.lookupsCorrect]?.isOnlyLate == true)
    tally.fail("another patient")
    #expect(tally.finding(cacheFailures: 1).measures[.lookupsCorrect]?.isOnlyLate == false)
  }

  @Test func eachOwnProcessCountsOnce() throws {
    let stat = Array("7 (a) b) S 1 7 7 0 -1 0 9 9 9 9 1 2 3 4 20 0 1".utf8)
    let drill = try #require(ProcessTicks.parse(stat, of: 7))
    let all = [
      drill, ProcessTicks(pid: 8, parent: 7, ticks: 100), ProcessTicks(pid: 9, parent: 8, ticks: 1_000),
      ProcessTicks(pid: 10, parent: 1, ticks: 10_000),
    ]
    #expect(ProcessTicks.total(of: [7, 8], among: all) == 1_110)
  }
}
