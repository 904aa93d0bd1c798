internal import EmbeddedFiles
internal import OS
internal import SampleData
public import Settings
internal import System

extension Workload {
  /// The workloads that are known by name.
  public static var builtInNames: [String] { BuiltIn.workloads.names }

  /// Reads a built-in workload by its name, or a file by its path.
  ///
  /// - Parameters:
  ///   - overrides: `key=value`, which go before what the file says; the value is YAML.
  ///   - nowMs: what dates in items follow, in milliseconds since 1970; nil: the clock.
  /// - Throws: what is wrong, where, and the nearest name where one is unknown.
  public static func load(
    _ nameOrPath: String, overrides: [String] = [], nowMs: UInt64? = nil
  ) throws(SettingsError) -> Workload {
    if let text = BuiltIn.workloads.text(nameOrPath) {
      return try parse(text, source: nameOrPath, overrides: overrides, nowMs: nowMs)
    }
    let isPath = nameOrPath.contains("/") || nameOrPath.hasSuffix(".yaml") || nameOrPath.hasSuffix(".yml")
    guard isPath || Files.exists(nameOrPath) else {
      let names = builtInNames
      let hint = NearestName.of(nameOrPath, among: names).map { "; did you mean '\($0)'?" } ?? ""
      throw .unknown(
        nameOrPath,
        "is neither a built-in workload (\(names.joined(separator: ", "))) nor the path of a file\(hint)")
    }
    return try Workload(source: nameOrPath, overrides: overrides, nowMs: nowMs) { (keys) throws(SettingsError) in
      try SettingsSection.load(path: nameOrPath, keys: keys)
    }
  }

  static func parse(
    _ text: String, source: String, overrides: [String] = [], nowMs: UInt64? = nil
  ) throws(SettingsError) -> Workload {
    try Workload(source: source, overrides: overrides, nowMs: nowMs) { (keys) throws(SettingsError) in
      try SettingsSection.parse(text, file: source, keys: keys)
    }
  }

  /// - Parameter read: reads the file with the keys that it may have. It is read twice: which keys those are depends on
  ///   what kind of workload it is.
  private init(
    source: String, overrides: [String], nowMs: UInt64?, read: ([SettingKey]) throws(SettingsError) -> SettingsSection
  ) throws(SettingsError) {
    let kind = try read(WorkloadKind.everyKey).choice("kind", as: WorkloadKind.self)
    let keys = kind.keys
    var section = try read([WorkloadKind.key] + keys)
    var namesTable = (section.has("table") || kind == .requests) && !Self.builtInNames.contains(source)
    for text in overrides {
      let override = try Self.override(text, keys)
      namesTable = namesTable || override.has("table") || override.has("tablePrefix")
      section = section.replaced(by: override)
    }
    do throws(SettingsError) {
      self.init(name: source, overrides: overrides, try kind.content(section, nowMs: nowMs ?? RealClock().wallTimeMs))
    } catch {
      throw error.ofOverride
    }
    self.namesTable = namesTable
  }

  /// Every key of every kind with its default, unit and meaning.
  public static var printConfig: String {
    let kinds = WorkloadKind.allCases.map {
      SettingKey.documentation($0.keys, title: "A workload of the kind '\($0.rawValue)'")
    }
    let common = SettingKey.documentation([WorkloadKind.key], title: "Every workload")
    return ([common] + kinds + RequestWorkload.printConfig + [ItemShape.printConfig]).joined(separator: "\n")
  }

  private static func override(_ text: String, _ keys: [SettingKey]) throws(SettingsError) -> SettingsSection {
    let name = SettingsError.overrideOption + text
    guard let equals = text.firstIndex(of: "="), equals != text.startIndex else {
      throw SettingsError(file: name, "takes the form key=value")
    }
    let value = text[text.index(after: equals)...]
    // Nothing must be there but what is overridden.
    let optional = keys.map { SettingKey($0.name, $0.kind, default: $0.defaultText ?? "none", $0.meaning) }
    do throws(SettingsError) {
      return try SettingsSection.parse("\(text[..<equals]): \(value)\n", file: name, keys: optional)
    } catch {
      throw error.ofOverride
    }
  }
}

extension SettingsError {
  fileprivate static let overrideOption = "--set "

  /// An override has no lines.
  fileprivate var ofOverride: SettingsError {
    guard file.hasPrefix(Self.overrideOption) else { return self }
    return SettingsError(file: file, message)
  }
}
