internal import EmbeddedFiles
internal import Environment
internal import Load
internal import ReportKit
public import Settings

extension Drill {
  /// Reads a built-in drill by its name, or a file by its path.
  public static func load(_ nameOrPath: String) throws(SettingsError) -> Drill {
    if let text = BuiltIn.drills.text(nameOrPath) ?? BuiltIn.applicationDrills.text(nameOrPath) {
      var drill = try parse(text, source: nameOrPath)
      drill.isBuiltIn = true
      return drill
    }
    let isPath = nameOrPath.contains("/") || nameOrPath.hasSuffix(".yaml") || nameOrPath.hasSuffix(".yml")
    guard isPath else {
      let names = BuiltIn.drills.names + BuiltIn.applicationDrills.names
      let hint =
        NearestName.of(nameOrPath, among: names).map { "; did you mean '\($0)'?" }
        ?? "; to run a command, put -- before it"
      throw .unknown(
        nameOrPath,
        "is neither a built-in drill (\(names.joined(separator: ", "))) nor the path of a file\(hint)")
    }
    return try Drill(try SettingsSection.load(path: nameOrPath, keys: keys), source: nameOrPath)
  }

  public static func parse(_ text: String, source: String) throws(SettingsError) -> Drill {
    try Drill(try SettingsSection.parse(text, file: source, keys: keys), source: source)
  }

  private init(_ section: SettingsSection, source: String) throws(SettingsError) {
    self.source = source
    title = try section.text("title")
    topology = try section.text("topology")
    isUpgrade = try section.flag("upgrade")
    let given: SettingsSection? = try section.section("load", keys: DrillLoad.keys)
    hasLoad = given != nil
    if let given { load = try DrillLoad(given) } else { load = .absent }
    timeline = try DrillStep.read(section)
    expectations = []
    let expect: SettingsSection? = try section.section("expect", keys: Self.expectKeys)
    if let expect { expectations = try Expectation.read(expect) }
    application = try ApplicationPlan(section, expect: expect)
    try validate(section)
    guard let selftest = try section.section("selftest", keys: RemovedSafeguard.keys) else { return }
    removedSafeguard = try RemovedSafeguard(selftest, of: expectations)
    try weakened()?.validate(selftest)
  }

  private func validate(_ section: SettingsSection) throws(SettingsError) {
    guard !timeline.isEmpty else { throw section.refusal(of: "timeline", "lists no step: a drill breaks something") }
    guard !hasLoad || !expectations.isEmpty else { throw section.refusal(of: "expect", "asks for nothing") }
    if !hasLoad, let unfit: Expectation = loadExpectations.first {
      throw section.refusal(
        of: "load", "is missing, and '\(unfit.kind.rawValue)' is measured only with it. \(Self.commandAdvice)")
    }
    guard isUpgrade || !asks(.transactionsAfterUpgrade) else {
      throw section.refusal(of: "expect", "has 'transactions_after_upgrade', which needs 'upgrade: true'")
    }
    guard (load.messages > 0) == asks(.messagesAppliedOnce) else {
      throw section.refusal(of: "expect", "needs 'messages_applied_once' if the load has 'messages', and only then")
    }
    let disasters: Int = timeline.count { $0.fault is any Disaster }
    guard disasters == (asks(.restoredEqual) ? 1 : 0) else {
      throw section.refusal(
        of: "expect", "needs 'restored_equal' with one mass-delete, lose-disks or lose-machine, and only then")
    }
    for (earlier, later) in zip(timeline, timeline.dropFirst()) where later.at < earlier.at {
      throw section.refusal(of: "timeline", "has a step at \(later.at.seconds) s after one at \(earlier.at.seconds) s")
    }
    guard !hasLoad || lastChange < load.duration else {
      throw section.refusal(
        of: "timeline",
        "ends after \(lastChange.seconds) s, and the load at \(load.duration.seconds) s: make the load last longer")
    }
    try validateLinks(section)
    try validateFirstFault(section)
  }

  private func validateFirstFault(_ section: SettingsSection) throws(SettingsError) {
    guard let first = timeline.first(where: { !$0.fault.isRepair }) else { return }
    guard first.fault is any OutageFault || !asks(.rebuiltWithinSeconds) else {
      throw section.refusal(of: "expect", "has 'rebuilt_within_s', which needs kill, stop or pause as the first fault")
    }
    let end = first.duration == nil ? load.duration : first.end
    for expectation in expectations {
      guard let after = expectation.after, first.at + after >= end else { continue }
      throw section.refusal(
        of: "expect", "has '\(expectation.text)', which leaves no time to measure: let the first fault last longer")
    }
  }

  /// Healing makes every link whole, so that two at a time would end each other.
  private func validateLinks(_ section: SettingsSection) throws(SettingsError) {
    var end: Span?
    for step in timeline where step.fault is any NetworkFault {
      if let end, step.at < end {
        throw section.refusal(
          of: "timeline", "has a link fault at \(step.at.seconds) s, but an earlier one lasts until \(end.seconds) s"
        )
      }
      end = step.duration == nil ? nil : step.end
    }
  }

  /// Every key with its default, unit and meaning.
  public static var printConfig: String {
    [
      SettingKey.documentation(keys, title: "A drill"),
      SettingKey.documentation(DrillLoad.keys, title: "'load'"),
      SettingKey.documentation(DrillStep.keys, title: "Each of 'timeline'"),
      SettingKey.documentation(ErrorRule.keys, title: "'rule' of the fault 'errors'"),
      SettingKey.documentation(DrillProbe.keys, title: "Each of 'probes'"),
      SettingKey.documentation(expectKeys, title: "'expect'"),
      SettingKey.documentation(
        Expectation.limitKeys, title: "'failed_requests', 'write_slowdown' and 'leader_changes'"),
      SettingKey.documentation(RemovedSafeguard.keys, title: "'selftest'"),
    ].joined(separator: "\n")
  }

  private static let expectKeys: [SettingKey] = Expectation.keys + ApplicationPlan.expectKeys
  private static let keys: [SettingKey] = commonKeys + ApplicationPlan.keys

  private static let commonKeys: [SettingKey] = [
    SettingKey("title", .text("one line"), "The drill's title in reports."),
    SettingKey("topology", .text("a topology's name or file"), default: "ha", "The cluster that it is run on."),
    SettingKey(
      "upgrade", .flag, default: "false",
      "The binary of --earlier-release starts the cluster. A process that starts again runs this release."),
    SettingKey(
      "load", .any("a group of keys"), default: "none", "The load that runs unless a command is given after --."),
    SettingKey("timeline", .sections("steps (at, fault, …)"), "The faults, in time order."),
    SettingKey(
      "expect", .any("a group of keys"), default: "none", "The expectations to check. A drill with a load needs one."),
    SettingKey(
      "selftest", .any("a group of keys"), default: "none",
      "For gantry drill --selftest: the safeguard to remove so that the drill must fail."),
  ]
}

extension Expectation {
  fileprivate static let limitKeys = [
    SettingKey("max", .decimal(unit: "", 0...1_000_000), "The highest value that holds."),
    SettingKey(
      "after", .text("a time such as 5s"), default: "0s", "Measuring starts so long after the first fault begins."),
  ]

  fileprivate static func read(_ section: SettingsSection) throws(SettingsError) -> [Expectation] {
    var expectations: [Expectation] = []
    for kind in Kind.allCases where section.has(kind.rawValue) {
      switch kind {
      case _ where kind.isFlag:
        guard try section.flag(kind.rawValue) else {
          throw section.refusal(of: kind.rawValue, "must be true or omitted")
        }
        expectations.append(Expectation(kind, 1))
      case .failedRequests, .writeSlowdown, .leaderChanges:
        guard let limit = try section.section(kind.rawValue, keys: limitKeys) else { continue }
        var expectation = Expectation(kind, try limit.decimal("max"))
        expectation.after = try limit.span("after")
        expectations.append(expectation)
      case .p99MsMax, .convergedWithinSeconds, .rebuiltWithinSeconds:
        expectations.append(Expectation(kind, try section.decimal(kind.rawValue)))
      case .assert: expectations += try assertions(section)
      case .errorsMax: expectations.append(try errorsMax(section))
      default:
        expectations.append(Expectation(kind, Double(try section.integer(kind.rawValue))))
      }
    }
    return expectations
  }

  private static func assertions(_ section: SettingsSection) throws(SettingsError) -> [Expectation] {
    try section.texts(Kind.assert.rawValue).map { (text) throws(SettingsError) in
      var expectation = Expectation(.assert, 1)
      do { expectation.assertion = try Assertion(parsing: text) } catch {
        throw section.refusal(of: Kind.assert.rawValue, "\(error)")
      }
      return expectation
    }
  }

  private static func errorsMax(_ section: SettingsSection) throws(SettingsError) -> Expectation {
    let name = Kind.errorsMax.rawValue
    let text = try section.text(name)
    if let count = Int(text), count >= 0 { return Expectation(.errorsMax, Double(count)) }
    if text.hasSuffix("%"), let percent = Double(text.dropLast()), (0...100).contains(percent) {
      return Expectation(.errorsMax, percent / 100, isShare: true)
    }
    throw section.refusal(
      of: name, "takes a number of operations such as 0, or a share such as 0.5%, and not '\(text)'")
  }
}

extension Span {
  var seconds: String { Decimals.shortest(Double(nanoseconds) / 1e9, 3) }
}
