internal import Settings

extension RegisterSettings {
  static let settingKeys: [SettingKey] = [
    WorkloadKind.tableKey(default: "registers"),
    SettingKey("keys", .integer(unit: "keys", 1...10_000), default: "6", "The registers."),
    SettingKey(
      "consistentRead", .flag, default: "true",
      "Whether reads are strongly consistent. If not, the checker may find stale reads."),
    SettingKey(
      "eventualReads", .decimal(unit: "", 0...1), default: "0",
      "The share of the reads that any replica may answer; the history leaves them out."),
  ]

  init(_ section: SettingsSection) throws(SettingsError) {
    self.init()
    table = try section.tableName()
    keys = try section.integer("keys")
    consistentRead = try section.flag("consistentRead")
    eventualReads = try section.decimal("eventualReads")
  }
}
