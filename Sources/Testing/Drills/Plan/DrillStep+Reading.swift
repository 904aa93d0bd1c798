internal import Admin
internal import Environment
internal import Load
internal import Settings

extension DrillStep {
  static let keys = [
    SettingKey(
      "at", .text("a time such as 5s"), "From the beginning of the load, or from a command's first read or write."),
    SettingKey("fault", .choice(DrillFault.Name.allCases.map(\.rawValue)), "What happens."),
    SettingKey(
      "target", .text("a name, a list of names, or \(DrillTarget.words.dropLast().joined(separator: ", "))"),
      default: "leader",
      "The affected processes. leader: the node that leads most shards at that "
        + "time; follower: the node that leads fewest. For add: the new node's name."
    ),
    SettingKey(
      "file", .choice(DrillFault.CorruptedFile.allCases.map(\.rawValue)), default: "log",
      "What to corrupt: the middle of the node's log, a shard's database, all sorted files, or the "
        + "end of the log (tail). tail simulates a disk that loses synced writes."),
    SettingKey(
      "groups", .texts("targets; others: everybody else"), default: "[]",
      "For partition, delay and loss: the fault affects messages between these groups."),
    SettingKey("from", .text("a target"), default: "leader", "For isolate: the senders."),
    SettingKey("to", .text("a target"), default: "others", "For isolate: the receivers."),
    SettingKey(
      "delay", .text("a time such as 50ms"), default: "100ms",
      "For delay: time added to each message, each way. For slow-disk: time added to each sync."),
    SettingKey("jitter", .text("a time such as 5ms"), default: "0ms", "By how much a message's delay may differ."),
    SettingKey(
      "percent", .decimal(unit: "per cent", 0...100), default: "1", "For loss: the share of messages dropped."),
    SettingKey(
      "offset", .text("a time such as 30s or -30s"), default: "30s", "For clock: how far it is ahead or behind."),
    SettingKey(
      "readers", .integer(unit: "readers", 1...64), default: "4",
      "For scan: the number of concurrent readers. The drill creates a table of \(HeavyReaders.items) items."),
    SettingKey(
      "secret", .choice(ClusterSecret.allCases.map(\.rawValue)), default: "access-keys", "For rotate: what is replaced."
    ),
    SettingKey("overlap", .text("a time such as 5s"), default: "5s", "For rotate: how long earlier access keys work."),
    SettingKey("rule", .any("a group of keys"), default: "none", "For errors: which calls are changed, and how."),
    SettingKey(
      "duration", .text("a time such as 3s"), default: "until the end",
      "After this time the fault is undone: processes start or resume, and links, clocks and disks recover."),
  ]

  /// The steps of a group that has some.
  static func read(_ section: SettingsSection) throws(SettingsError) -> [DrillStep] {
    var steps: [DrillStep] = []
    for step in try section.sections("timeline", keys: keys) { steps.append(try DrillStep(step)) }
    return steps
  }

  init(_ section: SettingsSection) throws(SettingsError) {
    line = section.line
    at = try section.span("at")
    fault = try DrillFault(section)
    duration = section.has("duration") ? try section.span("duration") : nil
    if case .errors = fault, duration == nil {
      throw section.refusal(of: "duration", "must be given for the fault 'errors'")
    }
    guard duration == nil || fault.hasEnd else {
      throw section.refusal(of: "duration", "cannot be used with this fault, which has no end of its own")
    }
  }
}

extension DrillFault {
  private static let allowed: [(key: String, names: Set<Name>)] = [
    (
      "target",
      [
        .kill, .stop, .start, .restart, .pause, .resume, .corrupt, .wipe, .add, .drain, .replace, .clock, .fullDisk,
        .slowDisk, .detach, .promote,
      ]
    ),
    ("file", [.corrupt]), ("groups", [.partition, .delay, .loss]), ("from", [.isolate]), ("to", [.isolate]),
    ("readers", [.scan]), ("delay", [.delay, .slowDisk]), ("jitter", [.delay]), ("percent", [.loss]),
    ("offset", [.clock]), ("rule", [.errors]), ("secret", [.rotate]), ("overlap", [.rotate]),
  ]

  fileprivate init(_ section: SettingsSection) throws(SettingsError) {
    let name = try section.choice("fault", as: Name.self)
    for (key, names) in Self.allowed where section.has(key) && !names.contains(name) {
      throw section.refusal(of: key, "cannot be used with the fault '\(name.rawValue)'")
    }
    let target = try section.target("target")
    switch name {
    case .kill: self = .kill(target)
    case .stop: self = .stop(target)
    case .start: self = .start(target)
    case .restart: self = .restart(target)
    case .pause: self = .pause(target)
    case .resume: self = .resume(target)
    case .corrupt: self = .corrupt(target, try section.choice("file", as: CorruptedFile.self))
    case .wipe: self = .wipe(target)
    case .add: self = .add(target)
    case .drain: self = .drain(target)
    case .replace: self = .replace(target)
    case .partition: self = .partition(try Self.groups(section))
    case .isolate: self = .isolate(from: try section.target("from"), to: try section.target("to"))
    case .delay:
      self = .delay(try Self.groups(section), try section.span("delay"), jitter: try section.span("jitter"))
    case .loss: self = .loss(try Self.groups(section), percent: try section.decimal("percent"))
    case .errors: self = .errors(try Self.rule(section))
    case .rotate:
      self = .rotate(try section.choice("secret", as: ClusterSecret.self), overlap: try section.span("overlap"))
    case .heal: self = .heal
    case .massDelete: self = .disaster(.massDelete)
    case .loseDisks: self = .disaster(.loseDisks)
    case .detach: self = .detach(target)
    case .promote: self = .promote(target)
    case .scan: self = .scan(readers: try section.integer("readers"))
    case .clock: self = .clock(target, offsetMs: try section.offsetMs("offset"))
    case .fullDisk: self = .fullDisk(target)
    case .slowDisk: self = .slowDisk(target, try section.span("delay"))
    }
  }

  private static func rule(_ section: SettingsSection) throws(SettingsError) -> ErrorRule {
    guard let rule: SettingsSection = try section.section("rule", keys: ErrorRule.keys) else {
      throw section.refusal(of: "rule", "is missing; an example is {error: ThrottlingException, share: 0.1}")
    }
    guard !rule.has("durationMs") else {
      throw rule.refusal(of: "durationMs", "cannot be used in a drill: the step's 'duration' ends the rule")
    }
    return try ErrorRule(rule)
  }

  private static func groups(_ section: SettingsSection) throws(SettingsError) -> [DrillTarget] {
    let groups = try section.texts("groups").map { DrillTarget($0) }
    guard !groups.contains(where: \.isNobody) else { throw section.refusal(of: "groups", "has a group without a name") }
    guard groups.count >= 2 else {
      throw section.refusal(of: "groups", "takes two groups or more, such as [leader, others]")
    }
    guard groups.filter({ $0 == .others }).count <= 1 else {
      throw section.refusal(of: "groups", "has 'others' twice")
    }
    return groups
  }
}

extension SettingsSection {
  func span(_ name: String) throws(SettingsError) -> Span {
    let text = try text(name)
    guard let span = Span(text: text) else {
      throw refusal(of: name, "is a time of at most a day such as 250ms, 30s or 5m, and not '\(text)'")
    }
    return span
  }

  /// A time, in milliseconds, that may be negative.
  fileprivate func offsetMs(_ name: String) throws(SettingsError) -> Int {
    let text = try text(name)
    let isBehind = text.hasPrefix("-")
    guard let span = Span(text: isBehind ? String(text.dropFirst()) : text) else {
      throw refusal(of: name, "is a time such as 30s or -500ms, and not '\(text)'")
    }
    return Int(span.nanoseconds / 1_000_000) * (isBehind ? -1 : 1)
  }

  /// Names with commas between them, or a list of names.
  private func names(_ name: String) throws(SettingsError) -> String {
    guard has(name), let list = try? texts(name) else { return try text(name) }
    return list.joined(separator: ",")
  }

  fileprivate func target(_ name: String) throws(SettingsError) -> DrillTarget {
    let target = DrillTarget(try names(name))
    guard !target.isNobody else { throw refusal(of: name, "names nobody") }
    guard target != .others || name == "to" else {
      throw refusal(of: name, "cannot be 'others': it means the processes that no other group names")
    }
    return target
  }
}
