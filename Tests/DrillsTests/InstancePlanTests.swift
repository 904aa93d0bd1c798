import Testing

@testable import CallAnalysis
@testable import Drills
@testable import Topology

struct InstancePlanTests {
  private func drill(_ step: String, keys: String = "instances: 2") throws -> Drill {
    var drill = try Drill.parse("title: t\n\(keys)\ntimeline: [{at: 1s, \(step)}]", source: "test")
    drill.surround(["true"])
    try drill.checkCommand()
    return drill
  }

  @Test(arguments: [
    ("fault: pause, target: holder, until: takeover, duration: 9s", "pause the holder"),
    ("fault: kill, target: 2", "kill instance 2"),
    ("fault: restart, target: instance-1", "restart instance 1"),
    ("fault: isolate, from: waiter, duration: 1s", "cut off a waiter"),
    ("fault: partition, groups: [holder, others], reject: true, duration: 1s", "cut off the holder"),
    ("fault: clock, target: 1, offset: -30s, duration: 1s", "set the clock of instance 1 off by -30000 ms"),
  ])
  func aStepStrikesAnInstance(step: String, text: String) throws {
    #expect(try drill(step).instanceFaults.map(\.text) == [text])
  }

  @Test(arguments: [
    ("fault: pause, target: holder", "needs a 'duration'"),
    ("fault: kill, target: 3", "there are 1 to 2"),
    ("fault: kill, target: [1, n1]", "one instance and nothing else"),
    ("fault: partition, groups: [holder, leader], duration: 1s", "one instance and nothing else"),
    ("fault: pause, target: leader, until: takeover, duration: 1s", "needs the target 'holder'"),
    ("fault: wipe, target: holder", "cannot strike an instance"),
    ("fault: restart, target: 1, duration: 1s", "is over at once"),
    ("fault: clock, target: 1, offset: 1s, duration: 1s", "5s or more"),
    ("fault: kill-application", "use 'fault: kill'"),
  ])
  func aStepThatCannotWorkIsRefused(step: String, reason: String) {
    let error = #expect(throws: (any Error).self) { try drill(step) }
    #expect(error.map { "\($0)".contains(reason) } == true, "\(String(describing: error))")
  }

  @Test(arguments: [
    ("fault: pause, target: holder", true), ("fault: kill, target: holder", true),
    ("fault: isolate, from: holder", true), ("fault: stop, target: holder, until: takeover", true),
    ("fault: pause, target: 1", false), ("fault: clock, target: holder, offset: 1m", false),
  ])
  func strikingTheHolderNeedsATakeover(step: String, isNeeded: Bool) throws {
    #expect(try drill("\(step), duration: 1s").instanceFaults.map(\.needsTakeover) == [isNeeded])
  }

  @Test func anUnknownTargetIsToldAboutInstances() throws {
    let targets = DrillTargets(try Topology.load("bare"))
    let slip = try drill("fault: pause, target: holdr, duration: 1s")
    let error = #expect(throws: (any Error).self) { try targets.check(slip) }
    let advice = "holder, waiter, and the instances 1 to 2; did you mean 'holder'?"
    #expect(error.map { "\($0)".contains(advice) } == true, "\(String(describing: error))")
  }

  @Test func oneInstanceAndAFixedPortDoNotFit() throws {
    #expect(throws: (any Error).self) { try drill("fault: kill, target: holder", keys: "") }
    var fixed = try drill("fault: kill, target: holder")
    fixed.application.port = 8_000
    #expect(throws: DrillError.self) { try fixed.checkCommand() }
  }

  @Test func onlyAStruckInstanceMayExitWithAnError() throws {
    var evidence = ApplicationEvidence(origin: .now, seconds: 10, leases: LeaseHistory(InstanceLog()))
    let pause = InstanceFault(effect: .pause, target: .holder, instance: 1)
    evidence.faults = [FaultEvidence(action: pause, band: FaultBand(text: "", fromSeconds: 2, toSeconds: 4))]
    evidence.runs = [(1, 1, "exited with 1"), (2, 1, "exited with 1"), (1, 5, "exited with 1"), (1, 1, "timed out")].map
    {
      CommandRun(fromSeconds: $1, toSeconds: 6, failure: $2, instance: $0)
    }
    #expect(InstanceJudge(ApplicationPlan(), evidence)?.runs.map(\.isExcused) == [true, false, false, false])
  }
}
