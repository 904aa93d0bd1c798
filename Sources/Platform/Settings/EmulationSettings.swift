/// What coordinators imitate for tests of applications. A topology and a coordinator's file have the same keys.
public struct EmulationSettings: Equatable, Sendable {
  public var throttles: Bool = false
  public var separatesAccessKeys: Bool = false
  public var exportPeriodMsMin: Int = Self.exportPeriodMsMinDefault

  private static let exportPeriodMsMinDefault: Int = 15 * 60_000

  /// Owns the tables of the topology. Gantry's tools name this key when they have no credentials.
  public static let defaultAccessKey: String = "local"
  /// Has the same tables, and is never throttled: it loads their rows.
  public static let setupAccessKey: String = "gantry-setup"

  public static let throttlingKey: SettingKey = SettingKey(
    "throttling", .choice(["off", "real"]), default: "off",
    "With 'real', calls beyond the capacity of a table, an index or a partition are throttled.")
  public static let accessKeysKey: SettingKey = SettingKey(
    "accessKeys", .choice(["shared", "separate"]), default: "shared",
    "With 'separate', each access key id has its own tables. This keeps tests apart; it is no access control.")
  public static let exportPeriodKey: SettingKey = SettingKey(
    "exportPeriodMsMin", .integer(unit: "milliseconds", 0...86_400_000), default: "\(exportPeriodMsMinDefault)",
    "The shortest period of an incremental export, as in DynamoDB; 0: no limit.")

  public init() {}

  public init(_ section: SettingsSection) throws(SettingsError) {
    throttles = try section.choice("throttling") == "real"
    separatesAccessKeys = try section.choice("accessKeys") == "separate"
    exportPeriodMsMin = try section.integer("exportPeriodMsMin")
  }

  /// Leaves defaults out, because earlier releases refuse these keys.
  var yaml: String {
    let period: String =
      exportPeriodMsMin == Self.exportPeriodMsMinDefault ? "" : "exportPeriodMsMin: \(exportPeriodMsMin)\n"
    return (throttles ? "throttling: real\n" : "") + (separatesAccessKeys ? "accessKeys: separate\n" : "") + period
  }
}
