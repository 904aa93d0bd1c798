import Testing

@testable import Admin
@testable import Drills

/// A verdict needs proof that something was broken, and that the load felt it.
struct RulingTests {
  private let load = LoadEvidence(seconds: 20, rate: 100, answered: 2_000, answeredMin: 1_000)

  private func fault(
    _ action: any DrillFault = KillProcess(names: ["n1"]), from: Double = 4, to: Double? = 8, gap: String? = nil
  ) -> FaultEvidence {
    FaultEvidence(action: action, band: FaultBand(text: action.text, fromSeconds: from, toSeconds: to, gap: gap))
  }

  private func view(outOfSpace: [String] = [], withLostReplicas: [String] = []) -> ClusterView {
    var view = ClusterView(region: "a", processes: [], leaders: [], obstacles: [])
    (view.outOfSpace, view.withLostReplicas) = (outOfSpace, withLostReplicas)
    return view
  }

  private func result(_ isHeld: Bool?) -> DrillReport.Result {
    DrillReport.Result(expectation: Expectation(.linearizable, 1), isHeld: isHeld, measured: "", evidence: "why")
  }

  private func ruling(
    _ faults: FaultEvidence..., isHeld: Bool? = true, _ change: (inout LoadEvidence) -> Void = { _ in }
  ) -> Ruling {
    var load = load
    change(&load)
    return Ruling(faults, load, [result(isHeld)])
  }

  @Test func aProofHasNoGap() {
    #expect(ruling(fault()).verdict == .held && ruling(fault()).gaps == [])
    #expect(ruling(fault(), isHeld: false).verdict == .missed)
  }

  @Test func whatWasSeenToBeWrongIsMissedWhateverElseIsMissing() {
    let ruling = ruling(isHeld: false)
    #expect(ruling.verdict == .missed && ruling.gaps == ["nothing was broken"])
  }

  @Test func aFaultThatBeganLateProvesNothing() {
    var late = fault(from: 3.1, to: 4)
    late.lateSeconds = 0.1
    #expect(ruling(late).verdict == .held)
    late.lateSeconds = 2.1
    #expect(ruling(late).gaps == ["'kill n1' began 2.1 s late, perhaps because the machine is busy"])
  }

  @Test func aFullDiskCountsOnceItsNodeRunsOutOfSpace() async {
    let log = FaultLog()
    _ = log.show(FillDisk(names: ["n1"]), from: 4)
    for (node, verdict) in [("n2", DrillReport.Verdict.invalid), ("n1", .held)] {
      #expect(log.faults[0].unnoticed != nil)
      await log.lookForSymptoms(afterLoad: true) { view(outOfSpace: ["n1"]) }
      await log.lookForSymptoms { view(outOfSpace: [node]) }
      var full = log.faults[0]
      full.band.gap = nil
      #expect(ruling(full).verdict == verdict)
    }
  }

  @Test(arguments: [CorruptFile.File.log, .database, .sorted])
  func aCorruptedFileCountsOnceItsNodeLosesAReplica(file: CorruptFile.File) async {
    let log: FaultLog = FaultLog()
    let place: Int = log.show(CorruptFile(names: ["n1"], file: file), from: 4)
    // The process before the damage is no witness.
    await log.lookForSymptoms { view(withLostReplicas: ["n1"]) }
    log.note(place) { ($0.inForceSeconds, $0.band.toSeconds, $0.band.gap) = (5, 5, nil) }
    await log.lookForSymptoms { view(withLostReplicas: ["n2"]) }
    #expect(ruling(log.faults[0]).gaps.first?.hasPrefix("no node noticed the damage") == true)
    await log.lookForSymptoms { view(withLostReplicas: ["n1"]) }
    #expect(ruling(log.faults[0]).verdict == .held)
  }

  @Test func withoutAFaultNothingIsProved() {
    #expect(ruling().gaps == ["nothing was broken"])
    #expect(
      ruling(fault(StartProcess(names: ["n1"])), fault(HealLinks())).gaps == ["nothing was broken"],
      "to mend is not to break")
    #expect(ruling(fault(ShiftClock(names: ["n1"], offsetMs: 0))).verdict == .invalid)
    #expect(ruling(fault(gap: "n1 runs")).gaps == ["'kill n1' proves nothing: n1 runs"])
    #expect(ruling(fault(), fault(gap: "n1 runs")).verdict == .invalid, "each of them has to have happened")
  }

  @Test func theLoadGoesOnAsLongAsTheFault() {
    let late = ruling(fault(RestartProcess(names: ["n1"]), from: 18, to: 23.7))
    #expect(late.gaps == ["'restart n1' went on until 23.7 s, and the load ended at 20.0 s"])
    #expect(ruling(fault(to: nil)).verdict == .held, "what stays is there until the end")
  }

  @Test func enoughIsDueWhileTheFaultLasts() {
    let thin = ruling(fault(to: 5.5)) { $0.rate = 1 }
    #expect(thin.gaps == ["only 1 operations were due while 'kill n1' lasted"])
    #expect(
      ruling(fault(RestartProcess(names: ["n1"]), to: 4.01)).verdict == .held, "what follows a restart counts too")
    #expect(ruling(fault()) { $0.answered = 999 }.verdict == .invalid)
  }

  @Test func theLoadUsesWhatIsBroken() {
    func isHeld(_ action: any DrillFault) -> Bool {
      ruling(fault(action)) {
        $0.use = LoadUse(
          idle: ["c2", "postgres", "eu-n1"], coordinators: ["c1", "c2", "c3"], regions: ["eu-n2": "eu"])
      }.verdict == .held
    }
    #expect(!isHeld(KillProcess(names: ["postgres"])) && !isHeld(PauseProcess(names: ["c2"])))
    #expect(isHeld(KillProcess(names: ["c2", "n1"])))
    #expect(!isHeld(Partition(groups: [["n1", "n2"], ["eu-n1"]])), "nobody uses that link")
    #expect(isHeld(Partition(groups: [["n1"], ["n2", "eu-n1"]])))
    #expect(!isHeld(Partition(groups: [["c1"], ["c3"]])), "these have no link")
    #expect(!isHeld(Partition(groups: [["c1"], ["eu-n2"]])) && isHeld(Partition(groups: [["n1"], ["eu-n2"]])))
    #expect(isHeld(Partition(groups: [["c1"], ["c3", "n1"]])))
    #expect(!isHeld(Isolate(from: ["eu-n1"], to: ["n1"])))
  }

  /// One in a million, for some seconds.
  @Test func aLossHasToLoseSomething() {
    let groups = [["n1"], ["n2"]]
    #expect(ruling(fault(DropMessages(groups: groups, percent: 1))).verdict == .held)
    let rare = ruling(fault(DropMessages(groups: groups, percent: 0.001)))
    #expect(rare.gaps == ["'0.001 % lost between n1 | n2' was so rare that maybe no message was lost"])
  }

  @Test func whatNoStepDidIsAGap() {
    let ruling = Ruling([fault()], load, [result(true)], surprises: ["n3 was down at the end, but no step caused that"])
    #expect(ruling.verdict == .invalid && ruling.gaps == ["n3 was down at the end, but no step caused that"])
  }

  @Test func anExpectationWithoutAMeasurementIsAGap() {
    #expect(ruling(fault(), isHeld: nil).gaps == ["'linearizable: true' was not measured: why"])
  }
}
