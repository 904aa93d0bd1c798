/// What coordinators imitate for tests of applications. A topology and a coordinator's file have the same keys.
public struct EmulationSettings: Equatable, Sendable {
  public var throttles: Bool = false
  public var separatesAccessKeys: Bool = false
  public var imitatesLocal = false
  public var autoScalingDelayMs = Self.autoScalingDelayMsDefault
  public var tableChangeMs = 0
  public var slowCallShare = 0.0
  public var slowCallMs = Self.slowCallMsDefault
  public var exportPeriodMsMin: Int = Self.exportPeriodMsMinDefault

  private static let autoScalingDelayMsDefault = 120_000
  private static let slowCallMsDefault = 3_000
  private static let exportPeriodMsMinDefault: Int = 15 * 60_000

  /// Owns the tables of the topology. Gantry's tools name this key when they have no credentials.
  public static let defaultAccessKey: String = "local"
  /// Has the same tables, and is never throttled: it loads their rows.
  public static let setupAccessKey: String = "gantry-setup"

  public static let throttlingKey: SettingKey = SettingKey(
    "throttling", .choice(["off", "real"]), default: "off",
    "With 'real', calls beyond the capacity of a table, an index or a partition are throttled.")
  public static let autoScalingKey = SettingKey(
    "autoScalingDelayMs", .integer(unit: "milliseconds", 500...3_600_000), default: "\(autoScalingDelayMsDefault)",
    "How long use must exceed its target before auto scaling raises capacity. Lowering takes 7.5 times as long.")
  public static let accessKeysKey: SettingKey = SettingKey(
    "accessKeys", .choice(["shared", "separate"]), default: "shared",
    "With 'separate', each access key id has its own tables. This keeps tests apart; it is no access control.")
  public static let exportPeriodKey: SettingKey = SettingKey(
    "exportPeriodMsMin", .integer(unit: "milliseconds", 0...86_400_000), default: "\(exportPeriodMsMinDefault)",
    "The shortest period of an incremental export, as in DynamoDB; 0: no limit.")
  public static let validationKey = SettingKey(
    "validation", .choice(["strict"]), default: "strict", "Has no effect: every cluster refuses what Amazon refuses.")
  public static let tableChangeKey = SettingKey(
    "tableChangeMs", .integer(unit: "milliseconds", 0...3_600_000), default: "0",
    "How long a table or index stays CREATING, UPDATING or DELETING after a change, to test code that must wait.")
  public static let slowCallShareKey = SettingKey(
    "slowCallShare", .decimal(unit: "", 0...1), default: "0",
    "The share of the calls on items that wait for slowCallMs before they run, to test a client's time-outs.")
  public static let slowCallTimeKey = SettingKey(
    "slowCallMs", .integer(unit: "milliseconds", 1...ErrorRule.delayMsMax), default: "\(slowCallMsDefault)",
    "How long each of those calls waits.")
  public static let localKey = SettingKey(
    "imitateLocal", .flag, default: "false",
    "As in gantry local: ARNs name the caller's region, separate access keys have tables for each region, and GET / "
      + "answers 400. For one region without authentication.")

  public init() {}

  public init(_ section: SettingsSection) throws(SettingsError) {
    if try section.text("validation") == "lenient" {
      throw section.refusal(
        of: "validation", "cannot be lenient: every cluster refuses what Amazon refuses; remove the line")
    }
    _ = try section.choice("validation")
    throttles = try section.choice("throttling") == "real"
    separatesAccessKeys = try section.choice("accessKeys") == "separate"
    tableChangeMs = try section.integer("tableChangeMs")
    slowCallShare = try section.decimal("slowCallShare")
    slowCallMs = try section.integer("slowCallMs")
    autoScalingDelayMs = try section.integer("autoScalingDelayMs")
    imitatesLocal = try section.flag("imitateLocal")
    exportPeriodMsMin = try section.integer("exportPeriodMsMin")
  }

  var yaml: String {
    """
    throttling: \(throttles ? "real" : "off")
    accessKeys: \(separatesAccessKeys ? "separate" : "shared")
    exportPeriodMsMin: \(exportPeriodMsMin)
    autoScalingDelayMs: \(autoScalingDelayMs)
    tableChangeMs: \(tableChangeMs)
    imitateLocal: \(imitatesLocal)
    slowCallShare: \(slowCallShare)
    slowCallMs: \(slowCallMs)

    """
  }
}
