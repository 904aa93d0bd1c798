/// What a zone may be called. A zone holds the hosts that may fail together, such as those of one room.
public enum ZoneName {
  public static let form: String = "1 to 63 letters, digits, hyphens, dots or underscores"

  public static let key: SettingKey = SettingKey(
    "zone", .text("a name"), default: "none", "Nodes of one zone may fail together. Replicas are spread over zones.")

  public static func isValid(_ name: String) -> Bool {
    (1...63).contains(name.utf8.count)
      && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-._".contains($0)) }
  }

  /// Empty if the section names none.
  public static func read(_ section: SettingsSection) throws(SettingsError) -> String {
    guard section.has(key.name) else { return "" }
    let zone: String = try section.text(key.name)
    guard isValid(zone) else { throw section.refusal(of: key.name, "takes \(form), but is '\(zone)'") }
    return zone
  }
}
