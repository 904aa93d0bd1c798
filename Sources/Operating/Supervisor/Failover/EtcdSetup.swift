internal import Items
internal import NIOCore
internal import OS
internal import TLS
internal import Topology

/// How one member of etcd runs. Its folder must be the current one.
///
/// etcd stores its peers' addresses for good, and ports may change between starts. So peers use Unix sockets with
/// relative names. In each folder one is the member's own, and the others are relays.
struct EtcdSetup {
  let group: FailoverGroup
  let member: FailoverGroup.Member
  let folder: DataFolder

  /// - Parameter output: of `etcd --version`.
  static func check(version output: String) throws(CommandError) {
    guard let mark = output.firstRange(of: "etcd Version: ") else { return }
    let version = output[mark.upperBound...].prefix { !$0.isWhitespace }
    let numbers = version.split(separator: ".").compactMap { Int($0) }
    guard !numbers.lexicographicallyPrecedes([3, 6]) else { return }
    throw CommandError(
      "automatic failover needs version 2 of etcd's API, which etcd \(version) lacks; put etcd 3.4 or 3.5 first on the "
        + "PATH, or use a topology with a standby instead")
  }

  /// Writes etcd's settings, and returns its command.
  func program() throws(CommandError) -> Program {
    let path = "\(folder.folder(of: member.name))/etcd.yaml"
    try Files.replace(path, with: settings.indented)
    return Program(executable: "etcd", arguments: ["--config-file", path])
  }

  func relays() throws -> [LinkRelay] {
    try group.etcd.filter { $0 != member }.map { peer in
      LinkRelay(
        entrance: try SocketAddress(unixDomainSocketPath: socket(of: peer)),
        target: try SocketAddress(unixDomainSocketPath: "../\(peer.name)/\(socket(of: peer))"), peers: [peer.name])
    }
  }

  /// etcd demands the form of a host and a port.
  private func socket(of member: FailoverGroup.Member) -> String { "\(member.name):0" }

  private var settings: JSONValue {
    let files = FailoverGroup.credentials(of: member.name, in: folder)
    let clients = JSONValue.text("https://127.0.0.1:\(member.port)")
    let peers = JSONValue.text("unix://\(socket(of: member))")
    let security = JSONValue.members([
      "cert-file": .text(files.certificate), "key-file": .text(files.key), "trusted-ca-file": .text(files.authority),
      "client-cert-auth": .bool(true),
    ])
    let all = group.etcd.map { "\($0.name)=unix://\(socket(of: $0))" }.joined(separator: ",")
    return .members([
      "name": .text(member.name), "data-dir": .text(folder.dataPath(of: member.name)),
      "listen-client-urls": clients, "advertise-client-urls": clients, "client-transport-security": security,
      "listen-peer-urls": peers, "initial-advertise-peer-urls": peers, "initial-cluster": .text(all),
      "enable-v2": .bool(true), "pre-vote": .bool(true), "logger": .text("zap"),
    ])
  }
}
