/// Another coordinator of the topology. Coordinators share error rules and consumed capacity over their admin ports.
public struct PeerCoordinator: Equatable, Sendable, CustomStringConvertible {
  /// The environment variable that lists them, with commas.
  public static let variable: String = "GANTRY_OTHER_COORDINATORS"

  public var name: String
  public var region: String
  /// `host:port`.
  public var admin: String

  public init(name: String, region: String, admin: String) {
    self.name = name
    self.region = region
    self.admin = admin
  }

  public var description: String { "\(name)/\(region)/\(admin)" }

  /// Reads the value of ``variable``.
  public static func list(_ text: String) throws(SettingsError) -> [PeerCoordinator] {
    var peers: [PeerCoordinator] = []
    for entry in text.split(separator: ",") {
      let parts: [String] = entry.split(separator: "/").map { String($0) }
      guard parts.count == 3, ProcessName.isValid(parts[0]), RegionName.isValid(parts[1]), HostPort(parts[2]) != nil
      else { throw SettingsError(file: variable, "takes NAME/REGION/HOST:PORT with commas, but has '\(entry)'") }
      peers.append(PeerCoordinator(name: parts[0], region: parts[1], admin: parts[2]))
    }
    return peers
  }
}
