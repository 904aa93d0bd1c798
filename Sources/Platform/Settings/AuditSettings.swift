/// Where a coordinator keeps its audit trail.
public struct AuditSettings: Equatable, Sendable {
  public var folder: String
  /// Nil if entries are not sealed.
  public var encryption: MasterKeySource?

  /// A file that the folder holds until its entries are sealed.
  public static let clearKeyName: String = "clear.key"

  public static let topologyKey: SettingKey = SettingKey(
    "audit", .choice(["off", "required"]), default: "off",
    "With 'required', coordinators record each request before they answer it.")
  static let key: SettingKey = SettingKey(
    "audit", .any("{folder} or {folder, encryption}"), default: "null",
    "Records each request in this folder before it is answered. 'encryption' is written as for a node.")
  private static let folderKey: SettingKey = SettingKey("folder", .text("a folder"), "Of this coordinator alone.")

  public init(folder: String, encryption: MasterKeySource?) {
    self.folder = folder
    self.encryption = encryption
  }

  static func read(_ parent: SettingsSection) throws(SettingsError) -> AuditSettings? {
    guard let section = try parent.section(key.name, keys: [folderKey, MasterKeySource.key]) else { return nil }
    return AuditSettings(folder: try section.text(folderKey.name), encryption: try MasterKeySource.read(section))
  }

  var yaml: String { "audit:\n  folder: \(SettingsValue.quoted(folder))\n" + (encryption.map { "  \($0.yaml)" } ?? "") }
}
