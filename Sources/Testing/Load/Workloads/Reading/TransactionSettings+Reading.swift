internal import Settings

extension WorkloadKind {
  fileprivate static let tokensKey: SettingKey = SettingKey(
    "tokens", .flag, default: "true", "Whether writes have a ClientRequestToken. Without one a retry may apply twice.")
}

extension TransferSettings {
  static let settingKeys: [SettingKey] = [
    WorkloadKind.tableKey(default: "transfer-accounts"),
    SettingKey("groups", .integer(unit: "groups", 1...1_000_000), default: "50", "Fewer groups cause more conflicts."),
    SettingKey(
      "groupSize", .integer(unit: "accounts", 2...100), default: "4",
      "Accounts in a group. A transfer stays within a group, and an audit reads a whole one."),
    SettingKey("audits", .decimal(unit: "", 0...0.99), default: "0.3", "The share of the operations that are audits."),
    WorkloadKind.tokensKey,
  ]

  init(_ section: SettingsSection, nowMs: UInt64) throws(SettingsError) {
    self.init(
      table: try section.tableName(), groups: try section.integer("groups"),
      groupSize: try section.integer("groupSize"), audits: try section.decimal("audits"),
      tokenTimeMs: try section.flag("tokens") ? nowMs : nil)
  }
}

extension TransactPutSettings {
  /// A limit of the API.
  private static let transactionBytesMax: Int = 4 << 20
  private static let keyAndNameBytesMax: Int = 40

  static let settingKeys: [SettingKey] = [
    WorkloadKind.tableKey(default: "transact-values"),
    SettingKey(
      "partitions", .integer(unit: "partition keys", 1...1_000_000_000), default: "1000000", "Drawn at random."),
    SettingKey("puts", .integer(unit: "puts", 1...100), default: "4", "Puts in each transaction."),
    SettingKey("fieldBytes", .integer(unit: "bytes", 1...400_000), default: "512", "Size of each item's text."),
    SettingKey("onePartition", .flag, default: "false", "Whether the items of a transaction share a partition key."),
    WorkloadKind.tokensKey,
  ]

  init(_ section: SettingsSection, nowMs: UInt64) throws(SettingsError) {
    self.init(
      table: try section.tableName(), partitions: try section.integer("partitions"), puts: try section.integer("puts"),
      fieldBytes: try section.integer("fieldBytes"), isOnePartition: try section.flag("onePartition"),
      tokenTimeMs: try section.flag("tokens") ? nowMs : nil)
    guard puts * (fieldBytes + Self.keyAndNameBytesMax) <= Self.transactionBytesMax else {
      throw section.refusal(of: "fieldBytes", "makes \(puts) puts larger than the 4 MB of a transaction")
    }
  }
}
