internal import OS
internal import Settings
internal import TLS

/// What `gantry cluster join` is told about the node that it adds.
public struct NewHost: Sendable {
  public var name: String
  /// `host:port` at which the others reach it.
  public var address: String
  /// The path of its settings file.
  public var config: String
  /// What is nil follows from the cluster, or stays as an earlier run wrote it.
  public var zone: String?
  public var listen: String?
  public var admin: String?
  public var data: String?
  /// The name of the node whose place it takes.
  public var replaces: String?
  /// A line for the shell that starts the node.
  public var start: String?

  public static let defaultData: String = "/var/lib/gantry/node"

  public init(name: String, address: String, config: String) {
    (self.name, self.address, self.config) = (name, address, config)
  }

  /// What an earlier run wrote. Nil if there is no file, or one with only comments.
  func earlierSettings(of cluster: String) throws(CommandError) -> NodeSettings? {
    guard Files.exists(config) else { return nil }
    let earlier: NodeSettings
    do {
      let text: String = try TextFile.read(config)
      let starts: [Character] = text.split(whereSeparator: \.isNewline).compactMap { $0.first { !$0.isWhitespace } }
      if starts.allSatisfy({ $0 == "#" }) { return nil }
      earlier = try NodeSettings(yaml: text, source: config)
    } catch {
      throw CommandError("\(error); correct or remove the file, or name another with --config")
    }
    guard earlier.name == name, earlier.cluster == cluster else {
      throw CommandError(
        "\(config) belongs to \(earlier.name) of cluster \(earlier.cluster); name another file with --config")
    }
    return earlier
  }

  /// The node's settings: the earlier ones or a member's, with what differs for this node.
  func settings(
    earlier: NodeSettings?, model: NodeSettings, _ view: MembersView, tls: MemberFiles?
  ) throws(CommandError) -> NodeSettings {
    guard let reached: HostPort = HostPort(address), !["0.0.0.0", "::"].contains(reached.host), reached.port > 0 else {
      throw CommandError("--address takes the HOST:PORT that other nodes dial, but is '\(address)'", exitCode: 2)
    }
    var own: NodeSettings = earlier ?? model
    let before: NodeAddress? = earlier?.peers.first { $0.name == name }
    (own.name, own.node) = (name, try number(earlier, view))
    own.listen = listen ?? (before?.address == address ? own.listen : address)
    own.admin = admin ?? earlier?.admin ?? Self.admin(like: model.admin, on: reached.host)
    own.data = data.map(Files.resolvedParents) ?? earlier?.data ?? Self.defaultData
    own.tls = tls.map { TLSSettings(certificate: $0.certificate, key: $0.key, authority: $0.authority) }
    own.enableFaults = earlier?.enableFaults ?? false
    let entry: NodeAddress = NodeAddress(name: name, node: own.node, address: address, zone: try zone(before, view))
    own.peers = Self.peers(view, model).filter { $0.node != own.node } + [entry]
    do { try own.validate(file: "the settings of \(name)") } catch { throw CommandError("\(error)", exitCode: 2) }
    return own
  }

  /// An address in a member's settings counts more than the one that the cluster has recorded.
  static func peers(_ view: MembersView, _ model: NodeSettings) -> [NodeAddress] {
    view.members.map { member in
      let address: String = model.peers.first { $0.node == member.node }?.address ?? member.address
      return NodeAddress(
        name: member.name, node: UInt32(clamping: member.node), address: address, zone: member.zone ?? "")
    }
  }

  private func number(_ earlier: NodeSettings?, _ view: MembersView) throws(CommandError) -> UInt32 {
    if let member: MembersView.Member = view.members.first(where: { $0.name == name }) {
      // Without a file, this is a host that has lost its disk.
      guard !member.leaving, earlier.map({ $0.node == member.node }) ?? (member.address == address) else {
        throw CommandError("the cluster has a node named \(name) at \(member.address); choose another --name")
      }
      return UInt32(clamping: member.node)
    }
    guard let earlier else { return UInt32(clamping: view.nodeMax + 1) }
    guard earlier.node > view.nodeMax else {
      throw CommandError(
        "\(name) has left the cluster, or another node took its number \(earlier.node); stop it, remove \(config) and "
          + "\(earlier.data), and run the command again")
    }
    return earlier.node
  }

  private func zone(_ before: NodeAddress?, _ view: MembersView) throws(CommandError) -> String {
    try ZoneName.check(option: zone)
    let chosen: String = zone ?? view.zone(of: name) ?? before?.zone ?? replaces.flatMap(view.zone) ?? ""
    guard !chosen.isEmpty || view.zones.isEmpty else {
      // A wrong name explains why no zone is known.
      if let replaces { _ = try view.number(of: replaces) }
      throw CommandError(
        "the cluster has the zones \(view.zones.joined(separator: ", ")); name that of \(name) with --zone", exitCode: 2
      )
    }
    return chosen
  }

  /// The member's port. Its host too, unless that is an address of the member's own machine.
  private static func admin(like other: String, on host: String) -> String {
    guard var admin: HostPort = HostPort(other) else { return other }
    if !admin.isLoopback, !["0.0.0.0", "::"].contains(admin.host) { admin.host = host }
    return admin.description
  }
}
