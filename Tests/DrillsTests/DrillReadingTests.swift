import EmbeddedFiles
import Environment
import Foundation
import Settings
import Testing

@testable import Drills
@testable import Topology

struct DrillReadingTests {
  private func drill(_ timeline: String, expect: String = "linearizable: true") throws -> Drill {
    try Drill.parse(
      "title: a drill\nload:\n  duration: 20s\ntimeline:\n\(timeline)\nexpect:\n  \(expect)\n", source: "test")
  }

  private func fault<Fault: DrillFault>(_ text: String) throws -> Fault {
    try #require(try drill("  - {at: 1s, \(text)}").timeline.first?.fault as? Fault)
  }

  @Test(arguments: BuiltIn.drills.names) func aBuiltInDrillIsComplete(name: String) throws {
    let drill = try Drill.load(name)
    #expect(BuiltIn.topologies.names.contains(drill.topology))
    #expect(drill.asks(.lostAcknowledgedWrites))
    let weakened = try #require(drill.weakened(), "A drill that nothing turns red proves nothing.")
    #expect(BuiltIn.topologies.names.contains(weakened.topology))
    #expect(weakened.expectations == drill.expectations, "It is the same that has to be missed.")
    for drill in [drill, weakened] {
      try DrillCourse.checkLoad(of: drill)
      try DrillTargets(try Topology.load(drill.topology)).check(drill)
    }
  }

  @Test(arguments: ["node-added", "node-drained", "node-replaced"])
  func followersAnswerReadsWhileTheNodesChange(name: String) throws {
    let drill: Drill = try Drill.load(name)
    #expect(drill.load.workload == "registers" && drill.load.overrides.contains("eventualReads=0.5"))
  }

  @Test func aFloodNeedsADuration() throws {
    #expect(try fault("fault: flood, clients: 8, duration: 2s") == FloodTable(clients: 8))
    #expect(throws: SettingsError.self) { try drill("  - {at: 1s, fault: flood}") }
  }

  @Test func everyFaultIsRead() throws {
    #expect(try fault("fault: kill") == KillProcess(names: ["leader"]))
    #expect(try fault("fault: stop, target: follower") == StopProcess(names: ["follower"]))
    #expect(try fault("fault: start, target: n1") == StartProcess(names: ["n1"]))
    #expect(try fault("fault: restart, target: nodes") == RestartProcess(names: ["nodes"]))
    #expect(try fault("fault: pause, target: \"n1, n2\"") == PauseProcess(names: ["n1", "n2"]))
    #expect(try fault("fault: pause, target: [n1, n2]") == PauseProcess(names: ["n1", "n2"]))
    #expect(try fault("fault: resume, target: coordinators") == ResumeProcess(names: ["coordinators"]))
    #expect(try fault("fault: corrupt, file: database") == CorruptFile(names: ["leader"], file: .database))
    #expect(try fault("fault: corrupt, target: nodes, file: tail") == CorruptFile(names: ["nodes"], file: .tail))
    #expect(try fault("fault: wipe") == WipeNode(names: ["leader"]))
    #expect(try fault("fault: partition, groups: [n1, others]") == Partition(groups: [["n1"], ["others"]]))
    #expect(try fault("fault: isolate") == Isolate(from: ["leader"], to: ["others"]))
    #expect(try fault("fault: split") == SplitShards())
    #expect(try fault("fault: split, shards: 8") == SplitShards(total: 8))
    #expect(try fault("fault: replication, replicas: 5") == ChangeReplication(replicas: 5))
    #expect(try fault("fault: heal") == HealLinks())
    #expect(try fault("fault: detach, target: standby") == DetachStandby(names: ["standby"]))
    #expect(try fault("fault: promote, target: standby") == PromoteStandby(names: ["standby"]))
    let groups = [["n1"], ["others"]]
    #expect(
      try fault("fault: delay, groups: [n1, others], delay: 20ms, jitter: 5ms")
        == DelayMessages(groups: groups, ms: 20, jitterMs: 5))
    #expect(try fault("fault: loss, groups: [n1, others], percent: 0.5") == DropMessages(groups: groups, percent: 0.5))
    #expect(
      try fault("fault: partition, groups: [n1, others], reject: true") == Partition(groups: groups, rejects: true))
    #expect(try fault("fault: rate, groups: [n1, others], mbit: 0.5") == LimitRate(groups: groups, mbit: 0.5))
    #expect(
      try fault("fault: large-loss, groups: [n1, others]") == DropLargeMessages(groups: groups, aboveBytes: 1_400))
    #expect(try fault("fault: clock, offset: -30s") == ShiftClock(names: ["leader"], offsetMs: -30_000))
    #expect(try fault("fault: full-disk, target: follower") == FillDisk(names: ["follower"]))
    #expect(try fault("fault: slow-disk, target: n1, delay: 1s") == SlowDisk(names: ["n1"], ms: 1_000))
  }

  @Test(arguments: [
    ("{at: 1s, fault: explode}", "'fault'"),
    ("{at: soon, fault: kill}", "'at' is a time"),
    ("{at: 1s, fault: heal, duration: 3s}", "'duration' cannot be used with this fault"),
    ("{at: 1s, fault: full-disk, delay: 1s}", "'delay' cannot be used with the fault 'full-disk'"),
    ("{at: 1s, fault: clock, offset: late}", "'offset' is a time such as 30s or -500ms"),
    ("{at: 1s, fault: kill, file: log}", "'file' cannot be used with the fault 'kill'"),
    ("{at: 1s, fault: loss, groups: [n1, n2], above_bytes: 9}", "it belongs to 'large-loss'"),
    ("{at: 1s, fault: kill, target: others}", "cannot be 'others'"),
    ("{at: 1s, fault: kill, target: \",\"}", "'target' names nobody"),
    ("{at: 1s, fault: kill, target: n1,n2}", "takes quotes: target: \"n1,n2\""),
    ("{at: 1s, fault: kill, target:n1}", "'target:' needs a space after the colon"),
    ("{at: 1s, fault: partition, groups: [n1]}", "'groups' takes two groups or more"),
    ("{at: 1s, fault: partition, groups: [others, others]}", "has 'others' twice"),
    ("{at: 19s, fault: kill, duration: 3s}", "make the load last longer"),
    ("{at: 5s, fault: kill}\n  - {at: 1s, fault: kill}", "has a step at 1 s after one at 5 s"),
    (
      "{at: 1s, fault: isolate, duration: 5s}\n  - {at: 3s, fault: isolate}", "but an earlier one lasts until 6 s"
    ),
    (
      "{at: 1s, fault: loss, groups: [n1, n2], duration: 5s}\n  - {at: 3s, fault: isolate}",
      "an earlier one lasts until 6 s"
    ),
    ("{at: 1s, fault: kill, tarjet: n1}", "did you mean 'target'"),
  ]) func whatCannotBeDoneIsRefused(step: String, message: String) {
    let error = #expect(throws: SettingsError.self) { try drill("  - \(step)") }
    #expect(error?.description.contains(message) == true, "\(error?.description ?? "")")
  }

  @Test func aDrillWithoutFaultsOrExpectationsIsRefused() {
    let empty = #expect(throws: SettingsError.self) {
      try Drill.parse("title: a\nload: {duration: 5s}\ntimeline: []\nexpect: {linearizable: true}\n", source: "test")
    }
    #expect(empty?.description.contains("breaks something") == true)
    #expect(throws: SettingsError.self) { try drill("  - {at: 1s, fault: kill}", expect: "linearizable: false") }
  }

  private func weakened(_ selftest: String) throws -> Drill {
    let text = "title: a\nload: {duration: 9s, set: [keys=9]}\ntimeline: [{at: 1s, fault: kill}]\n"
    let drill = try Drill.parse("\(text)expect: {linearizable: true}\nselftest: {\(selftest)}\n", source: "test")
    return try #require(drill.weakened())
  }

  @Test func aSelftestTakesAwayWhatItNamesAndLeavesTheRest() throws {
    let drill = try weakened(
      "without: a b, topology: one-copy, set: [keys=3], endpoints: 1, timeline: [{at: 2s, fault: wipe}], "
        + "missed: [linearizable]")
    #expect(drill.isWeakened && drill.title == "a, without a b" && drill.topology == "one-copy")
    #expect(drill.load.overrides == ["keys=9", "keys=3"] && drill.load.endpoints == 1)
    #expect(drill.timeline.map(\.fault.text) == ["wipe leader"])
    let other = try weakened("without: a, endpoints: 1, missed: [linearizable]")
    #expect(other.topology == "ha" && other.timeline.map(\.fault.text) == ["kill leader"])
  }

  @Test(arguments: [
    ("without: a, endpoints: 1, missed: [errors_max]", "which the drill does not expect"),
    ("without: a, endpoints: 1, missed: []", "names nothing"),
    ("without: a, missed: [linearizable]", "needs a removed safeguard"),
    ("without: a, timeline: [{at: 10s, fault: kill}], missed: [linearizable]", "make the load last longer"),
  ]) func aSelftestThatCannotTurnRedIsRefused(selftest: String, message: String) {
    let error = #expect(throws: SettingsError.self) { try weakened(selftest) }
    #expect(error?.description.contains(message) == true, "\(error?.description ?? "")")
  }

  private func refusal(_ drill: Drill, in topology: String = "ha") throws -> String? {
    do throws(SettingsError) {
      try DrillTargets(try Topology.load(topology)).check(drill)
      return nil
    } catch {
      return error.description
    }
  }

  /// A fault looks for its target only when its time has come, so a slip would cost the whole drill.
  @Test(arguments: [
    ("fault: kill, target: leadr", "'target' names 'leadr', which the topology ha does not have", "'leader'?"),
    ("fault: kill, target: [n1, n7]", "'target' names 'n7'", "'n1'?"),
    ("fault: partition, groups: [n1, n1]", "'groups' names 'n1' twice", ""),
    ("fault: partition, groups: [n1, other]", "'groups' names 'other'", "'others'?"),
    ("fault: wipe, target: c1", "'target' names 'c1'", "needs a node"),
    ("fault: isolate, from: n9", "'from' names 'n9'", "'n1'?"),
  ]) func aTargetThatTheClusterLacksIsRefusedWithItsLine(step: String, message: String, hint: String) throws {
    let given = try refusal(try drill("  - {at: 1s, fault: kill}\n  - {at: 2s, \(step)}"))
    #expect(given?.hasPrefix("test:6: \(message)") == true && given?.hasSuffix(hint) == true, "\(given ?? "accepted")")
  }

  @Test func nodesThatComeCanBeNamedLater() throws {
    #expect(
      try refusal(try drill("  - {at: 1s, fault: add, target: n9}\n  - {at: 2s, fault: kill, target: n9}")) == nil)
    #expect(
      try refusal(try drill("  - {at: 1s, fault: replace, target: n2}\n  - {at: 2s, fault: kill, target: n6}")) == nil)
  }

  @Test func whatOnlySomeTopologiesHaveIsAskedOfThemFirst() throws {
    let regions = try drill("  - {at: 1s, fault: kill}", expect: "regions_equal: true")
    #expect(try refusal(regions)?.contains("'regions_equal' asks for several regions") == true)
    #expect(try refusal(regions, in: "global-small") == nil)
    let mirror = try drill("  - {at: 1s, fault: kill}", expect: "sink_equal: true")
    #expect(try refusal(mirror)?.contains("'sink_equal' asks for a mirror") == true)
  }

  @Test func aLoadThatThereIsNotIsRefusedBeforeAnythingStarts() throws {
    let text = "title: a\nload: {duration: 9s, workload: ycsb-z}\ntimeline: [{at: 1s, fault: kill}]\n"
    let drill = try Drill.parse("\(text)expect: {errors_max: 0}\n", source: "test")
    let error = #expect(throws: SettingsError.self) { try DrillCourse.checkLoad(of: drill) }
    #expect(error?.description.hasPrefix("test: 'load' cannot be run: ycsb-z") == true)
  }

  @Test(arguments: [("0", 0.0, false), ("12", 12, false), ("50%", 0.5, true), ("0.5%", 0.005, true)])
  func errorsAreBoundedByNumberOrShare(text: String, bound: Double, isShare: Bool) throws {
    let expected = try drill("  - {at: 1s, fault: kill}", expect: "errors_max: \(text)").expectations
    #expect(expected == [Expectation(.errorsMax, bound, isShare: isShare)])
    #expect(expected[0].text == "errors_max: \(text)")
    #expect(throws: SettingsError.self) { try drill("  - {at: 1s, fault: kill}", expect: "errors_max: \(text)x") }
  }

  @Test func aThinLoadIsHalfOfWhatIsAskedFor() throws {
    #expect(try drill("  - {at: 1s, fault: kill}").load.operationsMin == 4_000)
  }

  @Test func anUnknownNameListsTheBuiltInOnes() {
    let error = #expect(throws: SettingsError.self) { try Drill.load("leader-kil") }
    #expect(error?.description.contains("did you mean 'leader-kill'?") == true)
  }
}
