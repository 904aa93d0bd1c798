import Testing

@testable import Drills

/// Whether a fault happened is seen in the cluster, not believed of the step.
struct FaultSightTests {
  private func sight(_ states: [String: ProcessState] = [:], start: UInt64 = 1, pages: Int = 0) -> FaultSight {
    var condition = ClusterCondition(processes: [:])
    for name in ["n1", "n2"] {
      let state = states[name] ?? .up
      let identity = ProcessIdentity(pid: 7, startTime: start)
      condition.processes[name] = ClusterCondition.Process(state: state, identity: state == .down ? nil : identity)
    }
    return FaultSight(cluster: condition, pagesScanned: pages)
  }

  private func broken(_ changes: FaultChange...) -> FaultSight {
    var sight = sight()
    for change in changes { sight.cluster.faults.apply(change) }
    return sight
  }

  private func isSeen(_ work: FaultWork, _ after: FaultSight, before: FaultSight? = nil) -> Bool {
    work.gap(from: before ?? sight(), to: after) == nil
  }

  @Test func eachFaultLeavesATrace() {
    let groups = [["n1"], ["n2"]]
    let slow = LinkImpairment(groups: groups, delay: LinkImpairment.Delay(ms: 5))
    let lossy = LinkImpairment(groups: groups, lossPerMillion: 10_000)
    let traces: [(FaultWork, FaultSight)] = [
      (.kill(["n1"]), sight(["n1": .down])), (.stop(["n1"]), sight(["n1": .down])),
      (.pause(["n1", "n2"]), sight(["n1": .paused, "n2": .paused])),
      (.partition(groups), broken(.partition(groups))),
      (.isolate(from: ["n1"], to: ["n2"]), broken(.isolate(from: "n1", to: "n2"))),
      (.delay(groups, ms: 5, jitterMs: 0), broken(.impair(slow))), (.loss(groups, percent: 1), broken(.impair(lossy))),
      (.clock(["n1"], offsetMs: -5), broken(.clock(["n1"], offsetMs: -5))),
      (.fullDisk(["n1"]), broken(.disks([DiskImpairment(name: "n1", isFull: true)]))),
      (.slowDisk(["n1"], ms: 9), broken(.disks([DiskImpairment(name: "n1", syncDelayMs: 9)]))),
      (.restart(["n1"]), sight(start: 2)), (.wipe(["n1"]), sight(start: 2)), (.corrupt(["n1"], .log), sight(start: 2)),
    ]
    for (work, after) in traces {
      #expect(isSeen(work, after), "\(work.text)")
      #expect(!isSeen(work, sight()), "\(work.text), and nothing happened")
      if work.isLasting { #expect(!isSeen(work, after, before: after), "\(work.text) was so before") }
    }
  }

  /// `percent: 0`, `delay: 900us`, and other steps that break nothing.
  @Test func whatBreaksNothingIsNotSeen() {
    let groups = [["n1"], ["n2"]]
    let none = LinkImpairment(groups: groups, delay: LinkImpairment.Delay(ms: 0))
    #expect(!isSeen(.delay(groups, ms: 0, jitterMs: 0), broken(.impair(none))))
    #expect(!isSeen(.loss(groups, percent: 0), broken(.impair(LinkImpairment(groups: groups, lossPerMillion: 0)))))
    #expect(!isSeen(.slowDisk(["n1"], ms: 0), sight()) && !isSeen(.kill([]), sight()))
    #expect(FaultWork.start(["n1"]).isRepair && FaultWork.clock(["n1"], offsetMs: 0).isRepair)
  }

  /// A process that somebody else kills, or that crashes, is no work of the drill.
  @Test func whatHappensWithoutAStepIsASurprise() {
    let log = FaultLog()
    let fault = log.show(.kill(["n1"]), from: 1)
    log.prove(fault, sight(), sight(["n1": .down]), at: 1)
    #expect(log.surprises(from: sight(), to: sight(["n1": .down])) == [], "its fault lasts")
    log.end(fault, at: 2)
    #expect(log.surprises(from: sight(), to: sight()) == [])
    #expect(
      log.surprises(from: sight(), to: sight(["n1": .down, "n2": .paused])) == [
        "n1 was down at the end, but no step caused that", "n2 was paused at the end, but no step caused that",
      ])
    #expect(log.surprises(from: sight(), to: sight(start: 2)) == ["n2 restarted, but no step caused that"])
  }

  /// Somebody starts the node that a step has killed, and kills it again before the step's end.
  @Test func whatHappensBetweenTheStepsIsSeen() async {
    let log = FaultLog()
    let fault = log.show(.kill(["n1"]), from: 1)
    log.prove(fault, sight(), sight(["n1": .down]), at: 1)
    log.watch(sight(["n1": .down]), at: 2)
    #expect(log.faults[0].band.gap == nil)
    await log.change { log.watch(sight(), at: 3) }
    #expect(log.faults[0].band.gap == nil, "A step may be mending it.")
    log.watch(sight(["n2": .paused]), at: 4)
    log.watch(sight(["n1": .down]), at: 5)
    #expect(log.faults[0].band.gap == "it was interrupted at 4.0 s: n1 runs")
    #expect(
      log.surprises(from: sight(), to: sight(["n1": .down])) == ["n2 was paused at 4.0 s, but no step caused that"])
  }

  @Test func aProcessThatRecoveredFromAStepIsWatchedAgain() {
    let log = FaultLog()
    let fault = log.show(.pause(["n1"]), from: 1)
    log.prove(fault, sight(), sight(["n1": .paused]), at: 1)
    log.end(fault, at: 2)
    log.watch(sight(), at: 3)
    log.watch(sight(["n1": .down]), at: 4)
    #expect(log.surprises(from: sight(), to: sight()) == ["n1 was down at 4.0 s, but no step caused that"])
  }

  @Test func aWeakerLinkFaultIsNotTheStrongerOne() {
    let groups = [["n1"], ["n2"]]
    let weak = broken(
      .impair(LinkImpairment(groups: groups, delay: LinkImpairment.Delay(ms: 5), lossPerMillion: 10_000)))
    #expect(!isSeen(.loss(groups, percent: 100), weak) && !isSeen(.delay(groups, ms: 500, jitterMs: 0), weak))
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
    let first = log.show(.kill(["n1"]), from: 3)
    log.prove(first, sight(), sight(["n1": .down]), at: 3)
    let second = log.show(.kill(["n1"]), from: 5)
    log.prove(second, sight(["n1": .down]), sight(["n1": .down]), at: 5)
    log.beginEnd(second, sight(["n1": .down]))
    log.end(second, at: 6)
    log.proveEnd(second, by: .start(["n1"]), sight(), at: 6)
    log.beginEnd(first, sight())
    log.end(first, at: 11)
    #expect(log.faults.map(\.band.toSeconds) == [6, 6])
    #expect(log.faults[0].band.gap == "'start n1' ended it at 6.0 s, before its time")
  }

  @Test func nodesAreSeenToComeAndGo() {
    var without = sight()
    without.cluster.processes["n2"] = nil
    #expect(isSeen(.add(["n2"]), sight(), before: without) && !isSeen(.add(["n2"]), sight()))
    #expect(isSeen(.drain(["n2"]), without) && !isSeen(.replace(["n2"]), sight()))
  }

  @Test func aStandbyIsSeenToBeCutOffAndToTakeItsPlace() {
    func standby(_ isFollowing: Bool?) -> FaultSight {
      var sight = sight()
      sight.cluster.standbys["n2"] = isFollowing
      return sight
    }
    #expect(isSeen(.detach(["n2"]), standby(false), before: standby(true)))
    #expect(!isSeen(.detach(["n2"]), standby(true), before: standby(true)))
    #expect(!isSeen(.detach(["n2"]), standby(false), before: standby(false)))
    #expect(isSeen(.promote(["n2"]), standby(nil), before: standby(false)))
    #expect(!isSeen(.promote(["n2"]), standby(false), before: standby(false)))
  }

  @Test func scansAreSeenByTheirPages() {
    #expect(FaultWork.scan(readers: 4).absence(in: sight()) == "no page was scanned")
    #expect(FaultWork.scan(readers: 4).absence(in: sight(pages: 1)) == nil)
  }

  // MARK: The log

  private let full = FaultChange.disks([DiskImpairment(name: "n1", isFull: true)])

  /// Two steps of one disk: the second takes the place of the first.
  @Test func aFaultThatAnotherStepEndsIsToldWithItsRealEnd() {
    let log = FaultLog()
    let first = log.show(.fullDisk(["n1"]), from: 3)
    log.prove(first, sight(), broken(full), at: 3)
    let slow = broken(full, .disks([DiskImpairment(name: "n1", syncDelayMs: 9)]))
    let second = log.show(.slowDisk(["n1"], ms: 9), from: 5)
    log.prove(second, broken(full), slow, at: 5)
    log.beginEnd(second, slow)
    log.end(second, at: 6)
    log.beginEnd(first, sight())
    log.end(first, at: 11)
    #expect(log.faults.map(\.band.toSeconds) == [5, 6])
    #expect(log.faults[0].band.gap == "'slow the disk of n1 by 9 ms a sync' ended it at 5.0 s, before its time")
    #expect(log.faults[1].band.gap == nil)
  }

  @Test func aFaultThatSomebodyElseEndsProvesNothing() {
    let log = FaultLog()
    let kill = log.show(.kill(["n1"]), from: 3)
    #expect(log.faults[0].band.gap == "nobody saw it")
    log.prove(kill, sight(), sight(["n1": .down]), at: 3)
    #expect(log.faults[0].band.gap == nil)
    log.close(sight(start: 2))
    #expect(log.faults[0].band.gap == "it was over before its time: n1 runs")
  }

  /// `kill n1`, and later `start n1`: that is how a file says when it ends.
  @Test func aStepMayEndWhatHasNoEndOfItsOwn() {
    let log = FaultLog()
    log.prove(log.show(.kill(["n1"]), from: 3), sight(), sight(["n1": .down]), at: 3)
    log.prove(log.show(.start(["n1"]), from: 9), sight(["n1": .down]), sight(start: 2), at: 9)
    log.close(sight(start: 2))
    #expect(log.faults[0].band == FaultBand(text: "kill n1", fromSeconds: 3, toSeconds: 9, gap: nil))
  }
}
