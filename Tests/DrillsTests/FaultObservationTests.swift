import Testing

@testable import Admin
@testable import Drills
@testable import OS
@testable import Topology

/// Whether a fault happened is seen in the cluster, not believed of the step.
struct FaultObservationTests {
  private func seen(_ states: [String: ProcessState] = [:], start: UInt64 = 1, pages: Int = 0) -> ClusterObservation {
    var condition = ClusterCondition(processes: [:])
    for name in ["n1", "n2"] {
      let state = states[name] ?? .up
      let identity = ProcessIdentity(pid: 7, startTime: start)
      condition.processes[name] = ClusterCondition.Process(state: state, identity: state == .down ? nil : identity)
    }
    return ClusterObservation(cluster: condition, pagesScanned: pages)
  }

  private func broken(_ changes: FaultChange...) -> ClusterObservation {
    var seen = seen()
    for change in changes { seen.cluster.faults.apply(change) }
    return seen
  }

  private func isSeen(_ action: any DrillFault, _ after: ClusterObservation, before: ClusterObservation? = nil) -> Bool
  {
    action.gap(from: before ?? seen(), to: after) == nil
  }

  @Test func eachFaultLeavesATrace() {
    let groups = [["n1"], ["n2"]]
    let slow = LinkImpairment(groups: groups, delay: LinkImpairment.Delay(ms: 5))
    let lossy = LinkImpairment(groups: groups, lossPerMillion: 10_000)
    let traces: [(any DrillFault, ClusterObservation)] = [
      (KillProcess(names: ["n1"]), seen(["n1": .down])), (StopProcess(names: ["n1"]), seen(["n1": .down])),
      (PauseProcess(names: ["n1", "n2"]), seen(["n1": .paused, "n2": .paused])),
      (Partition(groups: groups), broken(.partition(groups))),
      (Isolate(from: ["n1"], to: ["n2"]), broken(.isolate(from: "n1", to: "n2"))),
      (DelayMessages(groups: groups, ms: 5, jitterMs: 0), broken(.impair(slow))),
      (DropMessages(groups: groups, percent: 1), broken(.impair(lossy))),
      (Partition(groups: groups, rejects: true), broken(.partition(groups, rejects: true))),
      (LimitRate(groups: groups, mbit: 2), broken(.impair(LinkImpairment(groups: groups, bitsPerSecond: 2_000_000)))),
      (
        DropLargeMessages(groups: groups, aboveBytes: 9),
        broken(.impair(LinkImpairment(groups: groups, frameBytesMax: 9)))
      ),
      (ShiftClock(names: ["n1"], offsetMs: -5), broken(.clock(["n1"], offsetMs: -5))),
      (FillDisk(names: ["n1"]), broken(.disks([DiskImpairment(name: "n1", isFull: true)]))),
      (SlowDisk(names: ["n1"], ms: 9), broken(.disks([DiskImpairment(name: "n1", syncDelayMs: 9)]))),
      (RestartProcess(names: ["n1"]), seen(start: 2)), (WipeNode(names: ["n1"]), seen(start: 2)),
      (CorruptFile(names: ["n1"], file: .log), seen(start: 2)),
    ]
    for (action, after) in traces {
      #expect(isSeen(action, after), "\(action.text)")
      #expect(!isSeen(action, seen()), "\(action.text), and nothing happened")
      if action.isLasting { #expect(!isSeen(action, after, before: after), "\(action.text) was so before") }
    }
  }

  /// `percent: 0`, `delay: 900us`, and other steps that break nothing.
  @Test func whatBreaksNothingIsNotSeen() {
    let groups = [["n1"], ["n2"]]
    let none = LinkImpairment(groups: groups, delay: LinkImpairment.Delay(ms: 0))
    #expect(!isSeen(DelayMessages(groups: groups, ms: 0, jitterMs: 0), broken(.impair(none))))
    #expect(
      !isSeen(
        DropMessages(groups: groups, percent: 0), broken(.impair(LinkImpairment(groups: groups, lossPerMillion: 0)))))
    #expect(!isSeen(SlowDisk(names: ["n1"], ms: 0), seen()) && !isSeen(KillProcess(names: []), seen()))
    #expect(StartProcess(names: ["n1"]).isRepair && ShiftClock(names: ["n1"], offsetMs: 0).isRepair)
  }

  /// A process that somebody else kills, or that crashes, is no work of the drill.
  @Test func whatHappensWithoutAStepIsASurprise() {
    let log = FaultLog()
    let fault = log.show(KillProcess(names: ["n1"]), from: 1)
    log.prove(fault, seen(), seen(["n1": .down]), at: 1)
    #expect(log.surprises(from: seen(), to: seen(["n1": .down])) == [], "its fault lasts")
    log.end(fault, at: 2)
    #expect(log.surprises(from: seen(), to: seen()) == [])
    #expect(
      log.surprises(from: seen(), to: seen(["n1": .down, "n2": .paused])) == [
        "n1 was down at the end, but no step caused that", "n2 was paused at the end, but no step caused that",
      ])
    #expect(log.surprises(from: seen(), to: seen(start: 2)) == ["n2 restarted, but no step caused that"])
  }

  /// Somebody starts the node that a step has killed, and kills it again before the step's end.
  @Test func whatHappensBetweenTheStepsIsSeen() async {
    let log = FaultLog()
    let fault = log.show(KillProcess(names: ["n1"]), from: 1)
    log.prove(fault, seen(), seen(["n1": .down]), at: 1)
    log.watch(seen(["n1": .down]), at: 2)
    #expect(log.faults[0].band.gap == nil)
    await log.change { log.watch(seen(), at: 3) }
    #expect(log.faults[0].band.gap == nil, "A step may be mending it.")
    log.watch(seen(["n2": .paused]), at: 4)
    log.watch(seen(["n1": .down]), at: 5)
    #expect(log.faults[0].band.gap == "it was interrupted at 4.0 s: n1 runs")
    #expect(
      log.surprises(from: seen(), to: seen(["n1": .down])) == ["n2 was paused at 4.0 s, but no step caused that"])
  }

  @Test func aProcessThatRecoveredFromAStepIsWatchedAgain() {
    let log = FaultLog()
    let fault = log.show(PauseProcess(names: ["n1"]), from: 1)
    log.prove(fault, seen(), seen(["n1": .paused]), at: 1)
    log.end(fault, at: 2)
    log.watch(seen(), at: 3)
    log.watch(seen(["n1": .down]), at: 4)
    #expect(log.surprises(from: seen(), to: seen()) == ["n1 was down at 4.0 s, but no step caused that"])
  }

  @Test func aWeakerLinkFaultIsNotTheStrongerOne() {
    let groups = [["n1"], ["n2"]]
    #expect(!isSeen(Partition(groups: groups, rejects: true), broken(.partition(groups))))
    let weak = broken(
      .impair(LinkImpairment(groups: groups, delay: LinkImpairment.Delay(ms: 5), lossPerMillion: 10_000)))
    #expect(
      !isSeen(DropMessages(groups: groups, percent: 100), weak)
        && !isSeen(DelayMessages(groups: groups, ms: 500, jitterMs: 0), weak))
  }

  @Test func electionsAreCountedInEveryRegionAndOnlyUnderLeaders() {
    func view(_ terms: [String: UInt64]) -> ClusterView {
      var view = ClusterView(region: "a", processes: [], leaders: [], obstacles: [])
      view.terms = terms
      return view
    }
    let before = view(["a/1": 2, "b/1": 2])
    #expect(view(["a/1": 2, "b/1": 5]).elections(since: before) == 3)
    #expect(view(["a/1": 4]).elections(since: before) == nil)
  }

  /// Two kills of one node: the end of the second starts it.
  @Test func theEndOfOneFaultMayEndAnother() {
    let log = FaultLog()
    let first = log.show(KillProcess(names: ["n1"]), from: 3)
    log.prove(first, seen(), seen(["n1": .down]), at: 3)
    let second = log.show(KillProcess(names: ["n1"]), from: 5)
    log.prove(second, seen(["n1": .down]), seen(["n1": .down]), at: 5)
    log.beginEnd(second, seen(["n1": .down]))
    log.end(second, at: 6)
    log.proveEnd(second, by: StartProcess(names: ["n1"]), seen(), at: 6)
    log.beginEnd(first, seen())
    log.end(first, at: 11)
    #expect(log.faults.map(\.band.toSeconds) == [6, 6])
    #expect(log.faults[0].band.gap == "'start n1' ended it at 6.0 s, before its time")
  }

  @Test func nodesAreSeenToComeAndGo() {
    var without = seen()
    without.cluster.processes["n2"] = nil
    #expect(isSeen(AddNode(names: ["n2"]), seen(), before: without) && !isSeen(AddNode(names: ["n2"]), seen()))
    #expect(isSeen(DrainNode(names: ["n2"]), without) && !isSeen(ReplaceNode(names: ["n2"]), seen()))
  }

  @Test func aStandbyIsSeenToBeCutOffAndToTakeItsPlace() {
    func standby(_ isFollowing: Bool?) -> ClusterObservation {
      var seen = seen()
      seen.cluster.standbys["n2"] = isFollowing
      return seen
    }
    #expect(isSeen(DetachStandby(names: ["n2"]), standby(false), before: standby(true)))
    #expect(!isSeen(DetachStandby(names: ["n2"]), standby(true), before: standby(true)))
    #expect(!isSeen(DetachStandby(names: ["n2"]), standby(false), before: standby(false)))
    #expect(isSeen(PromoteStandby(names: ["n2"]), standby(nil), before: standby(false)))
    #expect(!isSeen(PromoteStandby(names: ["n2"]), standby(false), before: standby(false)))
  }

  @Test func scansAreSeenByTheirPages() {
    #expect(ScanTable(readers: 4).absence(in: seen()) == "no page was scanned")
    #expect(ScanTable(readers: 4).absence(in: seen(pages: 1)) == nil)
  }

  @Test(arguments: [(9, 9, true), (9, 0, false), (0, 9, false), (0, 0, false)])
  func aFloodMustBeServedAndThrottled(served: Int, throttled: Int, isProof: Bool) {
    let flood = FloodTable(clients: 8)
    var during = seen()
    during.floodClients = 8
    #expect(isSeen(flood, during) && !isSeen(flood, seen()))
    let band = FaultBand(text: flood.text, fromSeconds: 1, toSeconds: 5, gap: nil)
    var evidence = FaultEvidence(action: flood, band: band)
    evidence.flood = FloodClients.Tally(served: served, throttled: throttled, failed: 9)
    let load = LoadEvidence(seconds: 10, rate: 100, answered: 1_000, answeredMin: 100)
    #expect(Ruling([evidence], load, []).verdict == (isProof ? .held : .invalid))
  }

  // MARK: The log

  private let full = FaultChange.disks([DiskImpairment(name: "n1", isFull: true)])

  /// Two steps of one disk: the second takes the place of the first.
  @Test func aFaultThatAnotherStepEndsIsToldWithItsRealEnd() {
    let log = FaultLog()
    let first = log.show(FillDisk(names: ["n1"]), from: 3)
    log.prove(first, seen(), broken(full), at: 3)
    let slow = broken(full, .disks([DiskImpairment(name: "n1", syncDelayMs: 9)]))
    let second = log.show(SlowDisk(names: ["n1"], ms: 9), from: 5)
    log.prove(second, broken(full), slow, at: 5)
    log.beginEnd(second, slow)
    log.end(second, at: 6)
    log.beginEnd(first, seen())
    log.end(first, at: 11)
    #expect(log.faults.map(\.band.toSeconds) == [5, 6])
    #expect(log.faults[0].band.gap == "'slow the disk of n1 by 9 ms a sync' ended it at 5.0 s, before its time")
    #expect(log.faults[1].band.gap == nil)
  }

  @Test func aFaultThatSomebodyElseEndsProvesNothing() {
    let log = FaultLog()
    let kill = log.show(KillProcess(names: ["n1"]), from: 3)
    #expect(log.faults[0].band.gap == "nobody saw it")
    log.prove(kill, seen(), seen(["n1": .down]), at: 3)
    #expect(log.faults[0].band.gap == nil)
    log.close(seen(start: 2))
    #expect(log.faults[0].band.gap == "it was over before its time: n1 runs")
  }

  /// `kill n1`, and later `start n1`: that is how a file says when it ends.
  @Test func aStepMayEndWhatHasNoEndOfItsOwn() {
    let log = FaultLog()
    log.prove(log.show(KillProcess(names: ["n1"]), from: 3), seen(), seen(["n1": .down]), at: 3)
    log.prove(log.show(StartProcess(names: ["n1"]), from: 9), seen(["n1": .down]), seen(start: 2), at: 9)
    log.close(seen(start: 2))
    #expect(log.faults[0].band == FaultBand(text: "kill n1", fromSeconds: 3, toSeconds: 9, gap: nil))
  }
}
