/// Which API calls are changed on purpose, and how (docs/testing/errors-on-demand.md).
public struct ErrorRule: Hashable, Sendable, CustomStringConvertible {
  /// The raw value of an ``InjectedEffect`` or a ``FailureState``, or one of ``ServiceErrorNames``.
  public var error: String
  /// Empty: all that the kind fits.
  public var operations: [String]
  public var table: String?
  public var region: String?
  public var keyPrefix: String?
  public var accessKey: String?
  public var share: Double
  public var calls: Int?
  /// If set, the rule changes only so many attempts of one call, and none after which an SDK would give up.
  public var attempts: Int?
  public var durationMs: Int?
  public var seed: Int
  public var delayMs: Int
  public var itemShare: Double

  public static let delayMsMax: Int = 60_000
  private static let jsonBytesMax: Int = 2_048

  public static let keys: [SettingKey] = [
    SettingKey("error", .text("an error's name, or a kind"), default: "InternalServerError", "What happens to a call."),
    SettingKey("operation", .text("operations with commas"), default: "all", "Only calls of these operations."),
    SettingKey("table", .text("a table name"), default: "all", "Only calls that use this table."),
    SettingKey("region", .text("a region name"), default: "all", "Only calls that this region serves."),
    SettingKey("keyPrefix", .text("a text"), default: "all", "Only calls that name a partition key with this prefix."),
    SettingKey("accessKey", .text("an access key id"), default: "all", "Only calls that are signed with this key."),
    SettingKey("share", .decimal(unit: "", 0...1), default: "1", "The share of the calls that are changed."),
    SettingKey("calls", .integer(unit: "calls", 1...1_000_000_000), default: "none", "Ends after this many changes."),
    SettingKey(
      "attempts", .integer(unit: "attempts", 1...100), default: "all",
      "Fails only so many attempts of one call, and never makes an SDK give up."),
    SettingKey("durationMs", .integer(unit: "milliseconds", 1...604_800_000), default: "none", "Ends after this time."),
    SettingKey("seed", .integer(unit: "", 0...Int.max), default: "1", "The same seed picks the same calls."),
    SettingKey(
      "delayMs", .integer(unit: "milliseconds", 1...delayMsMax), default: "1000",
      "The time of delay, stale-read, index-lag and kinesis-reorder."),
    SettingKey(
      "itemShare", .decimal(unit: "", 0...1), default: "0.5",
      "The share of the items that partial-batch leaves unprocessed."),
  ]

  /// Nil if the rule names an error of the service.
  public var effect: InjectedEffect? { InjectedEffect(rawValue: error) }

  /// Whether DynamoDB lacks the rule's error.
  package var isOnlyForS3: Bool {
    ServiceErrorNames.statusesOfS3[error] != nil && !ServiceErrorNames.all.contains(error)
  }

  package var isOnlyForImaging: Bool {
    ServiceErrorNames.statusesOfImaging[error] != nil && !ServiceErrorNames.all.contains(error)
  }

  /// - Parameters:
  ///   - text: JSON or YAML.
  ///   - file: what errors call the text.
  public init(parsing text: String, file: String) throws(SettingsError) {
    try self.init(try SettingsSection.parse(text, file: file, keys: Self.keys))
  }

  public init(_ section: SettingsSection) throws(SettingsError) {
    func text(_ name: String) throws(SettingsError) -> String? { section.has(name) ? try section.text(name) : nil }
    func number(_ name: String) throws(SettingsError) -> Int? { section.has(name) ? try section.integer(name) : nil }
    error = try section.text("error")
    operations = (try text("operation") ?? "").split { $0 == "," || $0 == " " }.map { String($0) }
    table = try text("table")
    region = try text("region")
    keyPrefix = try text("keyPrefix")
    accessKey = try text("accessKey")
    share = try section.decimal("share")
    calls = try number("calls")
    attempts = try number("attempts")
    durationMs = try number("durationMs")
    seed = try section.integer("seed")
    delayMs = try section.integer("delayMs")
    itemShare = try section.decimal("itemShare")
    try checkKind(section)
    try checkValues(section)
    try checkState(section)
  }

  private func checkKind(_ section: SettingsSection) throws(SettingsError) {
    let names =
      ServiceErrorNames.all + FailureState.allCases.map(\.rawValue)
      + [ServiceErrorNames.statusesOfS3, ServiceErrorNames.statusesOfImaging].flatMap { $0.keys.sorted() }
    guard effect == nil, !names.contains(error) else { return }
    let kinds: [String] = InjectedEffect.allCases.map(\.rawValue)
    let nearest: String? =
      names.first { $0.lowercased().hasPrefix(error.lowercased()) }
      ?? NearestName.of(error, among: kinds + names)
    let advice: String =
      nearest.map { "did you mean '\($0)'?" }
      ?? "name an error such as ThrottlingException, or one of \(kinds.joined(separator: ", "))"
    throw section.refusal(of: "error", "is unknown; \(advice)")
  }

  private func checkValues(_ section: SettingsSection) throws(SettingsError) {
    if section.has("operation"), operations.isEmpty {
      throw section.refusal(of: "operation", "names no operation; leave it out to choose all")
    }
    for key in ["operation", "keyPrefix"] where section.has(key) && effect?.isForRecords == true {
      throw section.refusal(of: key, "does not apply to \(error), which changes records; leave it out")
    }
    if share == 0 { throw section.refusal(of: "share", "must be above 0") }
    if itemShare == 0 { throw section.refusal(of: "itemShare", "must be above 0") }
    if let table, !TableNameRule.allows(table) { throw section.refusal(of: "table", TableNameRule.words) }
    if let region, !RegionName.isValid(region) { throw section.refusal(of: "region", "takes \(RegionName.form)") }
    if section.has("delayMs"), effect?.takesTime != true {
      throw section.refusal(of: "delayMs", "needs the error delay, stale-read, index-lag or kinesis-reorder")
    }
    if section.has("itemShare"), effect != .partialBatch {
      throw section.refusal(of: "itemShare", "needs the error partial-batch")
    }
    if attempts != nil, ![nil, .disconnectBefore, .disconnectAfter, .errorAfter].contains(effect) {
      throw section.refusal(of: "attempts", "needs an error's name, disconnect-before, disconnect-after or error-after")
    }
    guard json.utf8.count <= Self.jsonBytesMax else {
      throw SettingsError(file: section.file, line: section.line, "a rule takes at most \(Self.jsonBytesMax) bytes")
    }
  }

  /// One line, which ``init(parsing:file:)`` reads back.
  public var json: String {
    let texts: [(String, String?)] = [
      ("error", error), ("operation", operations.isEmpty ? nil : operations.joined(separator: ",")), ("table", table),
      ("region", region), ("keyPrefix", keyPrefix), ("accessKey", accessKey),
    ]
    var members: [String] = []
    for case (let name, let text?) in texts { members.append("\"\(name)\": \(SettingsValue.quoted(text))") }
    members.append("\"share\": \(share), \"seed\": \(seed)")
    if let calls { members.append("\"calls\": \(calls)") }
    if let attempts { members.append("\"attempts\": \(attempts)") }
    if let durationMs { members.append("\"durationMs\": \(durationMs)") }
    if effect?.takesTime == true { members.append("\"delayMs\": \(delayMs)") }
    if effect == .partialBatch { members.append("\"itemShare\": \(itemShare)") }
    return "{\(members.joined(separator: ", "))}"
  }

  public var description: String {
    var text: String = effect?.takesTime == true ? "\(error) of \(delayMs) ms for " : "\(error) for "
    let percent: String = "\(Float(share * 100))"
    if share < 1 { text += "\(percent.dropLast(percent.hasSuffix(".0") ? 2 : 0)) % of " }
    let all = effect?.isForRecords == true ? "records" : "calls"
    text +=
      operations.isEmpty
      ? (isOnlyForS3 ? "S3 calls" : isOnlyForImaging ? "imaging calls" : all) : operations.joined(separator: ", ")
    if let table { text += " on \(table)" }
    if let region { text += " in \(region)" }
    if let keyPrefix { text += ", key prefix \(SettingsValue.quoted(keyPrefix))" }
    if let accessKey { text += ", access key \(SettingsValue.quoted(accessKey))" }
    if let attempts { text += attempts == 1 ? ", first attempts only" : ", up to \(attempts) attempts of each" }
    if let calls { text += calls == 1 ? ", once" : ", \(calls) times" }
    if let durationMs { text += ", during \(durationMs) ms" }
    return text
  }
}
