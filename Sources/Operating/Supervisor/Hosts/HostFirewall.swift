internal import Settings
internal import Topology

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
