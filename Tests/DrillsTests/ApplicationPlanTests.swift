import EmbeddedFiles
import Environment
import Foundation
import Settings
import Testing

@testable import Drills
@testable import OS
@testable import Topology

struct ApplicationPlanTests {
  private static let kill = "timeline: [{at: 1s, fault: kill}]\n"

  @Test(arguments: BuiltIn.applicationDrills.names) func aBuiltInDrillLimitsFindingsOrStalls(name: String) throws {
    let plan = try Drill.load(name).application
    #expect(plan.instances > 1 ? plan.stallMsMax != nil : plan.findingsMax == 0)
  }

  @Test(arguments: [
    ("timeline: [{at: 1s, fault: errors, duration: 1s}]", "'rule' is missing"),
    ("timeline: [{at: 1s, fault: errors, rule: {calls: 1}}]", "'duration' must be given"),
    ("timeline: [{at: 1s, fault: errors, rule: {durationMs: 5}, duration: 1s}]", "ends the rule"),
    ("timeline: [{at: 1s, fault: kill, rule: {calls: 1}}]", "'rule' cannot be used"),
    ("\(kill)expect: {linearizable: true}", "'load' is missing"),
    ("\(kill)expect: {findings_max: 0, finding_kinds: [x]}", "names 'x'"),
    ("\(kill)probes: [{every: 1s}]", "or 'command' must be given"),
    ("\(kill)probes: [{url: health}]", "takes a URL"), ("\(kill)probes: [{url: 'http://a/b c'}]", "takes a URL"),
    ("\(kill)probes: [{command: a, every: 0s}]", "50ms or more"),
    ("\(kill)probes: [{command: a, failures_max: 5}]", "takes a share"),
  ]) func whatCannotBeDoneIsRefused(text: String, message: String) {
    let error = #expect(throws: SettingsError.self) { try Drill.parse("title: a\n\(text)", source: "test") }
    #expect(error?.description.contains(message) == true, "\(error?.description ?? "")")
  }

  @Test(arguments: ["", "load: {duration: 5s}\nexpect: {errors_max: 0}\nafterwards: check"])
  func keysForACommandAreNotIgnoredWithoutOne(keys: String) throws {
    let drill = try Drill.parse("title: a\n\(Self.kill)\(keys)", source: "test")
    #expect(throws: SettingsError.self) { try drill.checkCommand() }
  }

  @Test func theDrillsOwnLoadIsNoApplicationToKill() throws {
    let text = "title: a\ntimeline: [{at: 1s, fault: kill-application}]\nload: {duration: 5s}\nexpect: {errors_max: 0}"
    let drill = try Drill.parse(text, source: "test")
    #expect(throws: SettingsError.self) { try drill.checkCommand() }
  }

  @Test func onlyABuiltInDrillLeavesTheExpectationsOfItsLoadOut() throws {
    var builtIn = try Drill.load("region-kill")
    var copy = try Drill.parse(try #require(BuiltIn.drills.text("region-kill")), source: "copy.yaml")
    builtIn.surround(["true"])
    copy.surround(["true"])
    try builtIn.checkCommand()
    #expect(throws: SettingsError.self) { try copy.checkCommand() }
    #expect([builtIn, copy].map { $0.timeline[0].fault.text } == ["kill active-region", "kill eu-west-1"])
  }

  @Test func nothingOfTheUsersAccountReachesTheCommand() {
    let names = [
      "AWS_PROFILE", "AWS_SESSION_TOKEN", "AWS_SECRET_ACCESS_KEY", "AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL_DYNAMODB",
      "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "AWS_CONTAINER_CREDENTIALS_FULL_URI", "AWS_CONFIG_FILE",
      "AMAZON_SESSION_TOKEN",
    ]
    var inherited = ["AWS_RETRY_MODE": "adaptive", "AWS_REGION": "eu", "NO_PROXY": "a"]
    inherited["TABLES"] = "https://dynamodb.us-east-1.amazonaws.com"
    for name in names { inherited[name] = "real" }
    let environment = CommandEnvironment(inherited: inherited, regions: ["us", "eu"])
    let variables = environment.variables(endpoint: "drill")
    #expect(!variables.values.contains("real") && environment.withheld == (names + ["TABLES"]).sorted())
    let kept = ["TABLES", "AWS_RETRY_MODE", "AWS_DEFAULT_REGION", "no_proxy"].map { variables[$0] }
    #expect(kept == ["drill", "adaptive", "eu", "a,127.0.0.1"])
  }

  @Test func aStepWaitsForACallOnlyWhereThatKeepsTheOrder() throws {
    func leeway(_ name: String) throws -> [Double] {
      let steps = try Drill.load(name).timeline
      return steps.indices.map { ApplicationAim.leeway(of: $0, in: steps).milliseconds }
    }
    #expect(try leeway("leader-flap") == [2_250, 2_250, 2_250, 15_000])
    #expect(try leeway("clock-skew") == [750, 750, 1_500])
  }

  @Test func aLateFaultLastsLongerOnlyWhereThatKeepsTheOrder() throws {
    let kill: DrillStep = try Drill.load("leader-flap").timeline[0]
    let steps: [DrillStep] = [(1, 2), (3, 2), (4, 1), (9, 1)].map { (at: UInt64, length: UInt64) -> DrillStep in
      DrillStep(line: 1, at: .seconds(at), fault: kill.fault, duration: .seconds(length))
    }
    func rooms(loadEnd: Span?, healsLinks: Bool) -> [Double] {
      steps.indices.map { Timeline.room(after: $0, in: steps, loadEnd: loadEnd, healsLinks: healsLinks).milliseconds }
    }
    #expect(rooms(loadEnd: nil, healsLinks: false) == [0, 3_000, 3_000, 5_000])
    #expect(rooms(loadEnd: .seconds(11), healsLinks: true) == [0, 0, 0, 750])
  }

  @Test(arguments: [false, true]) func everySeedGivesAnotherDrillThatCanRun(isForCommand: Bool) throws {
    let targets = DrillTargets(try Topology.load("ha"))
    var timelines: [String] = []
    for seed in UInt64(0)..<40 {
      let minutes: Double = seed == 0 ? 0.5 : seed == 1 ? 60 : 3
      let text = RandomDrill.text(seed: seed, minutes: minutes, isForCommand: isForCommand)
      #expect(text == RandomDrill.text(seed: seed, minutes: minutes, isForCommand: isForCommand))
      let drill = try Drill.parse(text, source: "random")
      try targets.check(drill)
      let splitting = RandomDrill.text(seed: seed, minutes: minutes, isForCommand: isForCommand, splits: true)
      #expect(try Drill.parse(splitting, source: "random").timeline[0].fault is SplitShards)
      let others = splitting.split(separator: "\n").filter { !$0.contains("split") && !$0.contains("stream") }
      #expect(others == text.split(separator: "\n"))
      #expect(
        drill.lastChange.milliseconds < minutes * 60_000 && !timelines.contains(String(describing: drill.timeline)))
      timelines.append(String(describing: drill.timeline))
    }
  }

  @Test func aRuleThatHasNotEndedIsUndone() throws {
    let rule = try ErrorRule(parsing: "{calls: 1}", file: "test")
    var damage = Damage()
    InjectErrors(rule: rule).noteStart(in: &damage)
    #expect(damage.repairs.map(\.text) == [EndErrors(rule: rule).text])
    EndErrors(rule: rule).noteEnd(in: &damage)
    #expect(damage.repairs.isEmpty)
  }

  /// The folder holds no cluster, so that any look at it throws.
  @Test func convergenceIsAwaitedOnlyIfItIsExpected() async throws {
    let path = FileManager.default.temporaryDirectory.appending(path: "gantry-\(UUID().uuidString)").path()
    defer { try? FileManager.default.removeItem(atPath: path) }
    let cluster = DrilledCluster(folder: try DataFolder(making: path), isOwn: false)
    #expect(try await Convergence.wait(for: cluster, ifAskedBy: try Drill.load("throttling")) == nil)
    await #expect(throws: CommandError.self) {
      try await Convergence.wait(for: cluster, ifAskedBy: try Drill.load("leader-kill"))
    }
  }
}
