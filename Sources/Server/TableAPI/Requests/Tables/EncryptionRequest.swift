package import DataAPI
package import Items

/// An `SSESpecification`: the key that a table is said to be encrypted with. Nothing here encrypts with it: the table only
/// shows it.
package struct EncryptionRequest {
  var isEnabled: Bool?
  package var type: String?
  package var keyID: String?

  init() {}

  package init(_ reader: inout JSONReader) throws(ItemError) {
    try reader.eachMember { (member, reader) throws(ItemError) in
      switch member {
      case "Enabled": isEnabled = try reader.readBool()
      case "SSEType": type = try reader.readText()
      case "KMSMasterKeyId": keyID = try reader.readText()
      default: try reader.skipValue()
      }
    }
  }

  func check(_ violations: inout Violations) {
    violations.check(type, at: "sSESpecification.sSEType", isOneOf: ModelEnums.encryptionType)
    violations.checkLength(keyID, at: "sSESpecification.kMSMasterKeyId", min: 1, max: 2_048)
  }

  /// - Returns: the ARN of the key, nil where the table keeps the one that every table has.
  package func key(in region: String) throws(APIError) -> String? {
    if type == "AES256" { throw .invalid("SSEType AES256 is not supported") }
    guard isEnabled == true else {
      if type != nil { throw .invalid("SSEType can not be specified if Enabled is false") }
      if keyID != nil { throw .invalid("KMSMasterKeyId can not be specified if Enabled is false") }
      return nil
    }
    guard let keyID else { return AccountFacts.keyARN(in: region) }
    guard type != nil else { throw .invalid("SSEType KMS is required if KMSMasterKeyId is specified") }
    return AccountFacts.keyARN(of: keyID, in: region)
  }

  /// The same of a table that has `current`.
  func key(in region: String, insteadOf current: String?) throws(APIError) -> String? {
    let key = try key(in: region)
    if key == nil, current == nil { throw .invalid("Table is already encrypted by default") }
    if keyID != nil, key == current {
      throw .invalid(
        "Table is already encrypted with given KMSMasterKeyId. Use KMSMasterKeyId parameter if you want to change Master "
          + "Key")
    }
    return key
  }
}
