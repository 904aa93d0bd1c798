internal import Settings

/// What a topology says of a table beside its keys and indexes.
extension TopologyTable {
  /// Provisioned where the table says so or has throughput, else on demand.
  static func checkedUnits(_ section: SettingsSection) throws(SettingsError) -> Units? {
    let units = try Units(of: section)
    guard section.has("BillingMode") else { return units }
    let isProvisioned = try section.choice("BillingMode") == "PROVISIONED"
    guard isProvisioned == (units != nil) else {
      throw isProvisioned
        ? section.refusal(
          of: "BillingMode",
          "is PROVISIONED, which needs ProvisionedThroughput: {ReadCapacityUnits: 5, WriteCapacityUnits: 5}; "
            + "PAY_PER_REQUEST needs nothing")
        : section.refusal(
          of: "ProvisionedThroughput", "is given, but BillingMode is PAY_PER_REQUEST; keep one of the two")
    }
    return units
  }

  static func streamView(_ section: SettingsSection) throws(SettingsError) -> String? {
    guard let stream = try section.section("StreamSpecification", keys: TableKeys.stream) else { return nil }
    guard try stream.flag("StreamEnabled") else {
      guard !stream.has("StreamViewType") else {
        throw stream.refusal(of: "StreamViewType", "is given, but StreamEnabled is false; keep one of the two")
      }
      return nil
    }
    return try stream.choice("StreamViewType")
  }

  static func expiry(_ section: SettingsSection) throws(SettingsError) -> String? {
    guard let expiry = try section.section("TimeToLiveSpecification", keys: TableKeys.expiry) else { return nil }
    let attribute = try expiry.text("AttributeName")
    return try expiry.flag("Enabled") ? attribute : nil
  }

  static func recoveryDays(_ section: SettingsSection) throws(SettingsError) -> Int? {
    guard let recovery = try section.section("PointInTimeRecoverySpecification", keys: TableKeys.recovery) else {
      return nil
    }
    let days = try recovery.integer("RecoveryPeriodInDays")
    return try recovery.flag("PointInTimeRecoveryEnabled") ? days : nil
  }

  /// The rules of the service: 50 tags, unique names that do not begin with `aws:`.
  static func tags(_ section: SettingsSection) throws(SettingsError) -> [String: String] {
    var tags: [String: String] = [:]
    for tag in try section.sections("Tags", keys: TableKeys.tag) {
      let (key, value) = (try tag.text("Key"), try tag.anyText("Value"))
      guard key.count <= 128, !key.hasPrefix("aws:") else {
        throw tag.refusal(of: "Key", "takes 1 to 128 characters and does not begin with aws:")
      }
      guard value.count <= 256 else { throw tag.refusal(of: "Value", "takes up to 256 characters") }
      guard tags.updateValue(value, forKey: key) == nil else { throw tag.refusal(of: "Key", "is given twice") }
    }
    guard tags.count <= 50 else { throw section.refusal(of: "Tags", "lists more than 50") }
    return tags
  }
}

extension TopologyTable.Units {
  /// Nil where the section gives no throughput.
  init?(of section: SettingsSection) throws(SettingsError) {
    guard let units = try section.section("ProvisionedThroughput", keys: TableKeys.units) else { return nil }
    read = try units.integer("ReadCapacityUnits")
    write = try units.integer("WriteCapacityUnits")
  }
}
