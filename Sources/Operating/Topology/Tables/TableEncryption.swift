internal import Items
internal import Settings

/// A table's `SSESpecification`. It is kept and shown; nothing is encrypted.
struct TableEncryption: Hashable, Sendable {
  var isEnabled: Bool = false
  /// Nil: the account's key.
  var key: String?

  private static let keyLengthMax: Int = 2_048

  var json: JSONValue {
    guard let key else { return .members(["Enabled": .bool(isEnabled)]) }
    return .members(["Enabled": .bool(true), "SSEType": .text("KMS"), "KMSMasterKeyId": .text(key)])
  }
}

extension TableEncryption {
  /// Of a table's request or description.
  init(_ json: JSONValue) {
    isEnabled = json["SSESpecification"]?["Enabled"]?.bool ?? (json["SSEDescription"] != nil)
    key = json["SSESpecification"]?["KMSMasterKeyId"]?.text ?? json["SSEDescription"]?["KMSMasterKeyArn"]?.text
  }

  init(_ table: SettingsSection) throws(SettingsError) {
    guard let section: SettingsSection = try table.section("SSESpecification", keys: TableKeys.encryption),
      try section.flag("Enabled")
    else { return }
    isEnabled = true
    guard try section.text("SSEType") == "KMS" else { throw section.refusal(of: "SSEType", "takes only KMS") }
    guard section.has("KMSMasterKeyId") else { return }
    let name: String = try section.text("KMSMasterKeyId")
    guard name.count <= Self.keyLengthMax else {
      throw section.refusal(of: "KMSMasterKeyId", "takes up to \(Self.keyLengthMax) characters")
    }
    key = name
  }
}
