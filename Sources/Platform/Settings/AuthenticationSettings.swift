/// Whether coordinators check who sends a request.
public struct AuthenticationSettings: Equatable, Sendable {
  /// The key ring that seals users and session tokens. All coordinators of all regions need the same one.
  public struct Ring: Equatable, Sendable {
    public var file: String
    public var master: MasterKeySource

    public init(file: String, master: MasterKeySource) {
      self.file = file
      self.master = master
    }
  }

  public var isRequired: Bool = false
  public var usersStaleMsMax: Int = 10_000
  /// Nil in a topology: the supervisor makes the ring.
  public var ring: Ring?

  /// Signs the call that enrols the first users. Its secret is the ring's key for this name.
  public static let enrolmentAccessKey: String = "GANTRYENROLMENT"

  public static let key: SettingKey = SettingKey(
    "authentication", .choice(["off", "required"]), default: "off",
    "With 'required', each request needs a valid signature and a policy that allows it.")
  public static let staleKey: SettingKey = SettingKey(
    "usersStaleMsMax", .integer(unit: "milliseconds", 1_000...3_600_000), default: "10000",
    "A coordinator refuses requests when it could not confirm its list of users for this long.")
  static let ringKey: SettingKey = SettingKey(
    "usersKeyRing", .any("{file, masterKeyFile} or {file, masterKeyCommand}"), default: "null",
    "Seals users and session tokens. `gantry users new-ring` makes it; every coordinator needs a copy.")
  private static let fileKey: SettingKey = SettingKey("file", .text("a file"), "The key ring.")

  public init() {}

  public init(_ section: SettingsSection) throws(SettingsError) {
    isRequired = try section.choice(Self.key.name) == "required"
    usersStaleMsMax = try section.integer(Self.staleKey.name)
    if isRequired, try EmulationSettings(section).separatesAccessKeys {
      throw section.refusal(of: "accessKeys", "must be 'shared' with authentication: a new key would lose its tables")
    }
  }

  init(coordinator section: SettingsSection) throws(SettingsError) {
    try self.init(section)
    guard isRequired else { return }
    guard let given = try section.section(Self.ringKey.name, keys: [Self.fileKey] + MasterKeySource.keys),
      given.has("masterKeyFile") != given.has("masterKeyCommand")
    else { throw section.refusal(of: Self.key.name, "needs 'usersKeyRing' with \(Self.ringKey.expectation)") }
    let master: MasterKeySource =
      try given.has("masterKeyFile") ? .file(given.text("masterKeyFile")) : .command(given.text("masterKeyCommand"))
    ring = Ring(file: try given.text("file"), master: master)
  }

  /// Empty while it is off.
  var yaml: String {
    guard isRequired else { return "" }
    let head: String = "authentication: required\nusersStaleMsMax: \(usersStaleMsMax)\n"
    guard let ring else { return head }
    let master: String =
      switch ring.master {
      case .file(let path): "masterKeyFile: \(SettingsValue.quoted(path))"
      case .command(let line): "masterKeyCommand: \(SettingsValue.quoted(line))"
      }
    return head + "usersKeyRing: {file: \(SettingsValue.quoted(ring.file)), \(master)}\n"
  }
}
