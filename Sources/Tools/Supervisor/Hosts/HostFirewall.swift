internal import Settings

/// The rules of nftables that cut a node's links. They name the ports of the drill's nodes, so nothing else is cut.
enum HostFirewall {
  /// Empty if no link of the node is cut by firewalls.
  static func chains(of node: ClusterPlan.Process, among all: [ClusterPlan.Process], _ faults: ClusterFaults) -> String
  {
    guard let own: HostPort = HostPort(node.listen) else { return "" }
    var (input, output): (String, String) = ("", "")
    for other: ClusterPlan.Process in all where faults.isFirewalled(node.name, other.name) {
      guard let peer: HostPort = HostPort(other.listen) else { continue }
      input += "ip saddr \(peer.host) tcp dport \(own.port) drop\nip saddr \(peer.host) tcp sport \(peer.port) drop\n"
    }
    if let coordinator: String = faults.unhosted.first, faults.isFirewalled(node.name, coordinator) {
      let hosts: String = all.compactMap(\.host?.address).joined(separator: ", ")
      input += "ip saddr != { \(hosts) } ip daddr \(own.host) tcp dport \(own.port) drop\n"
      output += "ip daddr != { \(hosts) } ip saddr \(own.host) tcp sport \(own.port) drop\n"
    }
    guard !input.isEmpty else { return "" }
    return [("input", input), ("output", output)].map {
      "chain \($0) {\ntype filter hook \($0) priority -10;\n\($1)}\n"
    }.joined()
  }
}

extension ClusterFaults {
  /// Whether firewalls cut the link between two processes, which then are not told of the cut.
  ///
  /// A firewall cannot cut one way of a TCP connection, nor tell the coordinators of this machine apart. The processes
  /// make such cuts themselves.
  func isFirewalled(_ one: String, _ other: String) -> Bool {
    guard hosted.contains(one) else { return hosted.contains(other) && isFirewalled(other, one) }
    let cut: [String] = cuts(of: one).filter { $0.sending && $0.receiving }.map(\.peer)
    return (hosted.contains(other) ? [other] : unhosted).allSatisfy(cut.contains)
  }
}
