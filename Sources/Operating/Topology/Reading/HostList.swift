internal import NIOCore
public import Settings

/// A machine that runs one node of a drill's cluster.
package struct DrillHost: Equatable, Sendable {
  package var name: String
  /// IPv4.
  package var address: String
  /// The words before a command that is to run there.
  package var prefix: [String]
  /// Empty: none.
  var zone: String
  /// The path of the binary there. Nil: as on this machine.
  package var gantry: String?
  package var folder: String

  /// It holds all that a cluster keeps on the host.
  package func workFolder(of cluster: String) -> String { "\(folder)/gantry-host-\(cluster)-\(name)" }
}

/// The file of `gantry drill --hosts`.
public struct HostList: Sendable {
  public let path: String
  package let hosts: [DrillHost]

  private static let keys: [SettingKey] = [
    SettingKey("hosts", .sections("hosts (name, address, prefix, zone, gantry, folder)"), "Each one runs one node.")
  ]

  private static let hostKeys: [SettingKey] = [
    SettingKey("name", .text("a name"), "The host's name in messages."),
    SettingKey("address", .text("an IPv4 address"), "The node listens on it, and the host sends from it."),
    SettingKey("prefix", .any("words, or a list of them"), "Runs a command there, such as: ssh h1."), ZoneName.key,
    SettingKey("gantry", .text("a file"), default: "the path of this program", "The program gantry on the host."),
    SettingKey("folder", .text("a directory"), default: "/var/tmp", "The node's data goes into a new folder in it."),
  ]

  public static var printConfig: String { SettingKey.documentation(hostKeys, title: "Each of 'hosts' in --hosts FILE") }

  public init(path: String) throws(SettingsError) {
    let section: SettingsSection = try .load(path: path, keys: Self.keys)
    var hosts: [DrillHost] = []
    for entry: SettingsSection in try section.sections("hosts", keys: Self.hostKeys) {
      let host: DrillHost = try Self.host(entry)
      if let other: DrillHost = hosts.first(where: { $0.name == host.name || $0.address == host.address }) {
        throw entry.refusal(of: other.name == host.name ? "name" : "address", "is also that of \(other.name)")
      }
      hosts.append(host)
    }
    (self.path, self.hosts) = (path, hosts)
  }

  private static func host(_ entry: SettingsSection) throws(SettingsError) -> DrillHost {
    let (name, address): (String, String) = (try entry.text("name"), try entry.text("address"))
    guard ProcessName.isValid(name) else { throw entry.refusal(of: "name", "takes \(ProcessName.form)") }
    guard case .v4? = try? SocketAddress(ipAddress: address, port: 0), !address.hasPrefix("127."), address != "0.0.0.0"
    else { throw entry.refusal(of: "address", "takes an IPv4 address that the other hosts reach, but is '\(address)'") }
    var prefix: [String] = (try? entry.text("prefix"))?.split(separator: " ").map { String($0) } ?? []
    if prefix.isEmpty { prefix = try entry.texts("prefix") }
    guard !prefix.isEmpty else { throw entry.refusal(of: "prefix", "names no command; an example is: ssh \(name)") }
    let folder: String = try entry.text("folder")
    guard folder.hasPrefix("/") else { throw entry.refusal(of: "folder", "must begin with /") }
    return DrillHost(
      name: name, address: address, prefix: prefix, zone: try ZoneName.read(entry),
      gantry: entry.has("gantry") ? try entry.text("gantry") : nil, folder: folder)
  }

}
