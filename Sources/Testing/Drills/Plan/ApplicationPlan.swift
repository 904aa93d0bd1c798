internal import Admin
internal import CallAnalysis
internal import Environment
internal import OS
internal import Settings
package import Topology

/// What a drill runs and checks around a user's command.
public struct ApplicationPlan: Sendable {
  /// The program and its arguments. Empty: the drill runs its own load.
  public var command: [String] = []
  /// The drill's own cluster starts with these.
  package var tables = StartingTables()
  /// Lines for the shell.
  public var before: String?
  public var afterwards: String?
  /// Sends requests to the command, which is then a service.
  package var traffic: String?
  /// The reports show what failed commands printed.
  package var keepsOutput = false
  /// Of the command's endpoint. 0 takes a free one.
  package var port = 0
  /// So many copies of the command run side by side.
  package var instances = 1
  /// Nil: leases are recognised in every table.
  package var leaseTable: String?
  /// The longest time without progress that the drill expects.
  var stallMsMax: Double?
  /// Attributes that are not judged.
  package var ignored: [String] = []
  /// Findings may name partition keys.
  public var showsKeys: Bool = false
  /// In the drill's own cluster, whatever its topology says.
  public var separatesAccessKeys: Bool = false
  var probes: [DrillProbe] = []
  /// The command does not end by itself.
  package var isService: Bool = false
  var startTimeout: Span = .zero
  var commandTimeout: Span = .zero
  /// Nil: only findings of lost data change the verdict.
  var findingsMax: Int?
  /// The kinds that count for ``findingsMax``; empty: all.
  var findingKinds: [String] = []
  var accepted = AcceptedFindings()
  package private(set) var acceptedPath: String?

  /// Reads the file of `--accept`.
  package mutating func accept(path: String) throws {
    (accepted, acceptedPath) = (try AcceptedFindings(path: path), path)
  }
}

extension ApplicationPlan {
  package static let instancesMax = 16
  private static let probesMax: Int = 16
  private static let kinds: [String] = FindingKind.allCases.map(\.rawValue)

  static let keys: [SettingKey] = [
    SettingKey("before", .text("a line for the shell"), default: "none", "Creates the command's tables and data."),
    SettingKey(
      "afterwards", .text("a line for the shell"), default: "none",
      "Checks invariants after the command. It must exit with 0."),
    SettingKey("probes", .sections("probes (url or command, …)"), default: "[]", "Tried regularly beside the command."),
    SettingKey("service", .flag, default: "false", "The command runs until the drill ends it after the last fault."),
    SettingKey(
      "traffic", .text("a line for the shell"), default: "none",
      "Sends requests to the command, which is then a service. It is repeated, and each run must exit with 0."),
    SettingKey(
      "instances", .integer(unit: "copies", 1...instancesMax), default: "1",
      "So many copies of the command run side by side. Each has its number in GANTRY_INSTANCE, and for {instance}."),
    SettingKey(
      "lease_table", .text("a table's name"), default: "any",
      "With several instances: the table of their leases, if the calls leave that open."),
    SettingKey(
      "start_timeout", .text("a time such as 30s"), default: "2m",
      "How long a service may take until its first read or write, and a probe until its first success."),
    SettingKey(
      "command_timeout", .text("a time such as 5m"), default: "1h",
      "One run of the command, 'before', 'traffic' or 'afterwards' fails after this time. A service has no limit."),
  ]

  static let expectKeys: [SettingKey] = [
    SettingKey(
      "findings_max", .integer(unit: "findings", 0...Int.max), default: "not asked",
      "Around a command: the number of findings about the application."),
    SettingKey(
      "finding_kinds", .texts(kinds.joined(separator: ", ")), default: "all", "The kinds that count for findings_max."),
    SettingKey(
      "stall_ms_max", .integer(unit: "milliseconds", 1...3_600_000), default: "\(defaultStallMs) if there is a lease",
      "With several instances: the longest time in which none makes a write under the lease."),
  ]

  init(_ section: SettingsSection, expect: SettingsSection?) throws(SettingsError) {
    self.init()
    if section.has("before") { before = try section.text("before") }
    if section.has("afterwards") { afterwards = try section.text("afterwards") }
    for probe in try section.sections("probes", keys: DrillProbe.keys) { probes.append(try DrillProbe(probe)) }
    guard probes.count <= Self.probesMax else { throw section.refusal(of: "probes", "takes at most \(Self.probesMax)") }
    if section.has("traffic") { traffic = try section.text("traffic") }
    isService = try section.flag("service") || traffic != nil
    instances = try section.integer("instances")
    if section.has("lease_table") { leaseTable = try section.text("lease_table") }
    if let expect, expect.has("stall_ms_max") { stallMsMax = Double(try expect.integer("stall_ms_max")) }
    startTimeout = try section.span("start_timeout")
    commandTimeout = try section.span("command_timeout")
    if let expect { try readFindings(expect) }
  }

  private mutating func readFindings(_ expect: SettingsSection) throws(SettingsError) {
    if expect.has("findings_max") { findingsMax = try expect.integer("findings_max") }
    findingKinds = try expect.texts("finding_kinds")
    if let unknown: String = findingKinds.first(where: { !Self.kinds.contains($0) }) {
      throw expect.refusal(
        of: "finding_kinds", "names '\(unknown)'; the kinds are \(Self.kinds.joined(separator: ", "))")
    }
    guard findingKinds.isEmpty || findingsMax != nil else {
      throw expect.refusal(of: "finding_kinds", "needs 'findings_max'")
    }
  }

  fileprivate var needsCommand: Bool {
    before != nil || afterwards != nil || !probes.isEmpty || isService || findingsMax != nil || instances > 1
      || leaseTable != nil || stallMsMax != nil
  }
}

extension Drill {
  var hasCommand: Bool { !application.command.isEmpty }

  static let commandAdvice =
    "Around a command, expect p99_ms_max, errors_max, unavailable_ms_max, converged_within_s or findings_max, "
    + "and check the data with 'afterwards'"

  /// The expectations that apply only to the drill's own load and ledger.
  var loadExpectations: [Expectation] {
    expectations.filter { $0.kind != .convergedWithinSeconds && (isBuiltIn || !ServiceJudge.kinds.contains($0.kind)) }
  }

  /// Puts a command in the place of the load.
  package mutating func surround(_ command: [String]) {
    application.command = command
    // The drill's own load cannot change its region, so the file kills the other one. No application would notice that.
    guard hasCommand, isBuiltIn, source == "region-kill" else { return }
    for place in timeline.indices { timeline[place].fault = KillProcess(names: ["active-region"]) }
  }

  /// A drill that runs its command once and breaks nothing.
  ///
  /// - Parameter base: gives the topology, the other commands and the expectations.
  public static func observation(like base: Drill?) throws -> Drill {
    var drill: Drill =
      try base ?? parse("title: One run\ntopology: bare\ntimeline: [{at: 0s, fault: heal}]", source: "observe")
    guard !drill.application.isService else {
      throw DrillError("--observe waits for the end of its command, and \(drill.source) has 'service: true'")
    }
    drill.title += ", without faults"
    drill.timeline = []
    if drill.isBuiltIn { drill.expectations = drill.loadExpectations }
    return drill
  }

  /// Throws if the drill needs a command and has none, or if the command cannot work in it.
  func checkCommand() throws {
    guard let program: String = application.command.first else {
      guard !hasLoad || application.needsCommand || killsApplication || !instanceFaults.isEmpty else { return }
      let reason: String = hasLoad ? "has keys for an application" : "has no 'load'"
      throw SettingsError(file: source, "\(reason), so it needs a command: gantry drill \(source) -- COMMAND")
    }
    guard Program.canRun(program) else {
      throw DrillError(
        "cannot find the program '\(program)', or may not run it; a line for the shell needs -- sh -c LINE")
    }
    guard isBuiltIn || loadExpectations.isEmpty else {
      let names = loadExpectations.map { "'\($0.kind.rawValue)'" }.joined(separator: ", ")
      throw SettingsError(
        file: source, "expects \(names), which only the drill's own load can measure. \(Self.commandAdvice)")
    }
    try checkOverlaps()
    try checkInstances()
  }

  /// A command cannot be given a new key, so the end of its key would count as the application's failure.
  private func checkOverlaps() throws {
    for step in timeline {
      guard let fault = step.fault as? RotateSecret, fault.secret == .accessKeys, fault.overlapMs < 3_600_000 else {
        continue
      }
      throw DrillError(
        "\(source):\(step.line): a command keeps its first access key, which this step would end; "
          + "use a drill file in which the step has 'overlap: 1h' or more")
    }
  }
}
