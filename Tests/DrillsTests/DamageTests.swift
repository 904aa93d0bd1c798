import Testing

@testable import Drills

/// What a drill that ends early has to make whole.
struct DamageTests {
  private func repairs(after actions: [any ClusterAction], brokenOff: (any ClusterAction)? = nil) -> [String] {
    var damage = Damage()
    for action in actions {
      action.noteStart(in: &damage)
      action.noteEnd(in: &damage)
    }
    if let brokenOff { brokenOff.noteStart(in: &damage) }
    return damage.repairs.map(\.text)
  }

  @Test func whatHasNotEndedIsEndedLinksFirst() {
    let actions: [any ClusterAction] = [
      KillProcess(names: ["n1"]), PauseProcess(names: ["n2", "c1"]), Partition(groups: [["n1"], ["n2"]]),
      FillDisk(names: ["n3"]), ShiftClock(names: ["n2"], offsetMs: 5),
    ]
    #expect(
      repairs(after: actions) == [
        "heal", "repair the disk of n3", "set the clock of n2 right", "resume c1, n2", "start n1",
      ])
  }

  @Test func whatHasEndedIsLeftAlone() {
    #expect(
      repairs(after: [
        KillProcess(names: ["n1", "n2"]), StartProcess(names: ["n1"]), PauseProcess(names: ["n3"]),
        ResumeProcess(names: ["n3"]),
      ]) == ["start n2"])
    #expect(
      repairs(after: [
        DropMessages(groups: [["n1"], ["n2"]], percent: 5), HealLinks(), SlowDisk(names: ["n1"], ms: 9),
        RepairDisk(names: ["n1"]),
      ]) == [])
    #expect(repairs(after: [ShiftClock(names: ["n1"], offsetMs: 5), ShiftClock(names: ["n1"], offsetMs: 0)]) == [])
    var overlap: Damage = Damage()
    RestartProcess(names: ["n1", "n2"]).noteStart(in: &overlap)
    PauseProcess(names: ["n2"]).noteStart(in: &overlap)
    #expect(
      overlap.repairs.map(\.text) == ["resume n2", "start n1, n2"], "a node waits for its restart, and is paused")
    #expect(
      repairs(after: [PauseProcess(names: ["n1"]), KillProcess(names: ["n1"])]) == ["start n1"],
      "a paused process that is killed is down")
  }

  @Test func repairsOfOneKindAreOwedOnce() {
    let cuts: [any ClusterAction] = [Isolate(from: ["n1"], to: ["n2"]), Partition(groups: [["n1"], ["n3"]])]
    #expect(repairs(after: cuts) == ["heal"])
    #expect(repairs(after: cuts + [HealLinks(), ScanTable(readers: 4)]).isEmpty)
    #expect(repairs(after: [KillProcess(names: ["n2"]), StopProcess(names: ["n2", "n1"])]) == ["start n1, n2"])
  }

  /// A restart stops a process first, and so does damage to its files.
  @Test func whatIsBrokenOffInTheMiddleIsMadeWhole() {
    #expect(repairs(after: [RestartProcess(names: ["n1"])]) == [] && repairs(after: [WipeNode(names: ["n1"])]) == [])
    #expect(repairs(after: [], brokenOff: RestartProcess(names: ["n1"])) == ["start n1"])
    #expect(repairs(after: [], brokenOff: CorruptFile(names: ["n1"], file: .log)) == ["start n1"])
  }

  @Test func nodesThatCameAndWentAreTold() {
    var damage = Damage()
    for action: any ClusterAction in [AddNode(names: ["n4"]), KillProcess(names: ["n2"]), DrainNode(names: ["n2"])] {
      action.noteStart(in: &damage)
      action.noteEnd(in: &damage)
    }
    #expect(damage.repairs.isEmpty, "who has left cannot start")
    #expect(damage.lasting.map { $0.prefix(11) } == ["the node n4", "the node n2"])
  }
}

struct PagePathTests {
  @Test func everyDrillHasAPageOfItsOwn() {
    #expect(PagePaths.paths("two.html", of: ["w/a/x.yaml"]) == ["two.html"])
    #expect(
      PagePaths.paths("out/two.html", of: ["w/a/x.yaml", "leader-kill", "w/b/x.yaml", "x-2"])
        == ["out/two-x.html", "out/two-leader-kill.html", "out/two-x-2.html", "out/two-x-2-2.html"])
    #expect(PagePaths.paths("a.b/two", of: ["x", "y"]) == ["a.b/two-x", "a.b/two-y"])
  }
}

struct OnCancelTests {
  private struct Failure: Error {}

  @Test func aCancelledTaskFinishesWhatItChangesAndLeavesWhatItAsks() async throws {
    let task = Task {
      withUnsafeCurrentTask { $0?.cancel() }
      let isHeard = try await OnCancel.finish { Task.isCancelled }
      #expect(!isHeard, "a change hears nothing of it")
      await #expect(throws: CancellationError.self) {
        try await OnCancel.abandon { try await Task.sleep(for: .seconds(3_600)) }
      }
    }
    try await task.value
    #expect(try await OnCancel.abandon { 3 } == 3)
    await #expect(throws: Failure.self) { try await OnCancel.abandon { throw Failure() } }
  }
}
