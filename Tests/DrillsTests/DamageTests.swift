import Testing

@testable import Drills

/// What a drill that ends early has to make whole.
struct DamageTests {
  private func cure(_ works: [FaultWork], brokenOff: FaultWork? = nil) -> [FaultWork] {
    var damage = Damage()
    for work in works {
      damage.begin(work)
      damage.finish(work)
    }
    if let brokenOff { damage.begin(brokenOff) }
    return damage.cure
  }

  @Test func whatHasNotEndedIsEndedLinksFirst() {
    let works: [FaultWork] = [
      .kill(["n1"]), .pause(["n2", "c1"]), .partition([["n1"], ["n2"]]), .fullDisk(["n3"]), .clock(["n2"], offsetMs: 5),
    ]
    #expect(
      cure(works) == [
        .heal, .wholeDisk(["n3"]), .clock(["n2"], offsetMs: 0), .resume(["c1", "n2"]), .start(["n1"]),
      ])
  }

  @Test func whatHasEndedIsLeftAlone() {
    #expect(cure([.kill(["n1", "n2"]), .start(["n1"]), .pause(["n3"]), .resume(["n3"])]) == [.start(["n2"])])
    #expect(cure([.loss([["n1"], ["n2"]], percent: 5), .heal, .slowDisk(["n1"], ms: 9), .wholeDisk(["n1"])]) == [])
    #expect(cure([.clock(["n1"], offsetMs: 5), .clock(["n1"], offsetMs: 0)]) == [])
    var overlap: Damage = Damage()
    overlap.begin(.restart(["n1", "n2"]))
    overlap.begin(.pause(["n2"]))
    #expect(overlap.cure == [.resume(["n2"]), .start(["n1", "n2"])], "a node waits for its restart, and is paused")
    #expect(cure([.pause(["n1"]), .kill(["n1"])]) == [.start(["n1"])], "a paused process that is killed is down")
  }

  /// A restart stops a process first, and so does damage to its files.
  @Test func whatIsBrokenOffInTheMiddleIsMadeWhole() {
    #expect(cure([.restart(["n1"])]) == [] && cure([.wipe(["n1"])]) == [])
    #expect(cure([], brokenOff: .restart(["n1"])) == [.start(["n1"])])
    #expect(cure([], brokenOff: .corrupt(["n1"], .log)) == [.start(["n1"])])
  }

  @Test func nodesThatCameAndWentAreTold() {
    var damage = Damage()
    for work: FaultWork in [.add(["n4"]), .kill(["n2"]), .drain(["n2"])] {
      damage.begin(work)
      damage.finish(work)
    }
    #expect(damage.cure == [], "who has left cannot start")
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

struct UnbrokenTests {
  private struct Failure: Error {}

  @Test func aCancelledTaskFinishesWhatItChangesAndLeavesWhatItAsks() async throws {
    let task = Task {
      withUnsafeCurrentTask { $0?.cancel() }
      let isHeard = try await Unbroken.finish { Task.isCancelled }
      #expect(!isHeard, "a change hears nothing of it")
      await #expect(throws: CancellationError.self) {
        try await Unbroken.leave { try await Task.sleep(for: .seconds(3_600)) }
      }
    }
    try await task.value
    #expect(try await Unbroken.leave { 3 } == 3)
    await #expect(throws: Failure.self) { try await Unbroken.leave { throw Failure() } }
  }
}
