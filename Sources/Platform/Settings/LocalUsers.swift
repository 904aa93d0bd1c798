/// Which users of this machine a port on loopback serves, if it has no other proof of who calls.
public enum LocalUsers: String, Sendable, CaseIterable {
  /// The user that runs the process, and root.
  case owner
  case all

  public static let key = SettingKey(
    "localUsers", .choice(allCases.map(\.rawValue)), default: "owner",
    "Who is served on loopback without a key, login or certificate: the user that runs it and root, or all users.")

  public init(_ section: SettingsSection) throws(SettingsError) {
    self = try section.choice(Self.key.name, as: LocalUsers.self)
  }

  /// Whether a listener at this address keeps other users out. Beyond loopback it could not tell them from other machines.
  public func closes(_ address: HostPort) -> Bool { self == .owner && address.isLoopback }

  /// Its line in a settings file. The default has none.
  public var yaml: String { self == .owner ? "" : "\(Self.key.name): \(rawValue)\n" }
}
