internal import Environment
internal import Load
internal import Settings

extension DrillStep {
  static let keys: [SettingKey] =
    [
      SettingKey(
        "at", .text("a time such as 5s"), "From the beginning of the load, or from a command's first read or write."),
      SettingKey("fault", .choice(allFaults.map { $0.name }), "What happens."),
    ] + faultKeys + [
      SettingKey(
        "duration", .text("a time such as 3s"), default: "until the end",
        "After this time the fault is undone: processes start or resume, and links, clocks and disks recover."),
      InstanceFault.untilKey,
    ]

  /// The keys of all faults, each once. Groups of keys come last.
  private static let faultKeys: [SettingKey] = {
    var seen: Set<String> = []
    let keys = allFaults.flatMap { $0.keys }.filter { seen.insert($0.name).inserted }
    func isGroup(_ key: SettingKey) -> Bool { if case .any = key.kind { true } else { false } }
    return keys.filter { !isGroup($0) } + keys.filter(isGroup)
  }()

  /// The steps of a group that has some.
  static func read(_ section: SettingsSection) throws(SettingsError) -> [DrillStep] {
    var steps: [DrillStep] = []
    for step in try section.sections("timeline", keys: keys) { steps.append(try DrillStep(step)) }
    return steps
  }

  init(_ section: SettingsSection) throws(SettingsError) {
    line = section.line
    at = try section.span("at")
    let name = try section.choice("fault")
    guard let kind = allFaults.first(where: { $0.name == name }) else { fatalError("Each choice is a fault's name.") }
    for key in Self.faultKeys where section.has(key.name) && !kind.keys.contains(where: { $0.name == key.name }) {
      let owners = allFaults.filter { $0.keys.contains { $0.name == key.name } }
      let hint = owners.count == 1 ? "; it belongs to '\(owners[0].name)'" : ""
      throw section.refusal(of: key.name, "cannot be used with the fault '\(name)'\(hint)")
    }
    fault = try kind.read(section)
    duration = section.has("duration") ? try section.span("duration") : nil
    if let ofInstance = try InstanceFault(replacing: fault, in: section) {
      fault = ofInstance
      return
    }
    guard duration == nil || fault.undo != nil else {
      throw section.refusal(of: "duration", "cannot be used with this fault, which has no end of its own")
    }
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

  func milliseconds(_ name: String) throws(SettingsError) -> Int { Int(try span(name).nanoseconds / 1_000_000) }
}
