import Bytes
import Catalog
import Messages
import Node
import Settings
package import Transport

/// The links of a node follow the members of its cluster, and of other regions.
extension NodeHost {
  package static let linkClasses: [TransportClass] = [.consensus, .operations, .bulk]

  /// Nodes that came are dialed, those that left no more. An address in the settings counts more than what the members
  /// say: a node may have been given another since.
  func followMembers() {
    if let members = node.members, members.member(node.configuration.node) != nil { follow(members) }
    for (region, members) in node.membersElsewhere { follow(members, of: region) }
  }

  /// Whether they were not followed before.
  private func isNews(_ members: ClusterMembers, of region: String) -> Bool {
    guard members.version > followedVersions[region, default: 0] else { return false }
    followedVersions[region] = members.version
    return true
  }

  private func follow(_ members: ClusterMembers) {
    guard let makeDialer, isNews(members, of: "") else { return }
    for member in members.members where member.node != node.configuration.node {
      peers[member.name] = member.node
      // It was corrected.
      if let known = memberAddresses[member.node], known != member.address { stopLinks(to: member.node) }
      for transportClass in Self.linkClasses where links[transportClass]?[member.node] == nil {
        guard let dialer = makeDialer(transportClass, member) else { continue }
        memberAddresses[member.node] = member.address
        links[transportClass, default: [:]][member.node] = dialer
        dialer.start()
      }
    }
    // By number: a name may be another node's by now.
    peers = peers.filter { members.member($0.value) != nil }
    let known = Set(Self.linkClasses.flatMap { links[$0]?.keys.ordered() ?? [] })
    for gone in known.ordered() where members.member(gone) == nil { stopLinks(to: gone) }
  }

  private func stopLinks(to peer: NodeID) {
    memberAddresses[peer] = nil
    for transportClass in Self.linkClasses { links[transportClass]?.removeValue(forKey: peer)?.stop() }
    // The end of a link that nobody knows any more is not told.
    node.linkDown(peer)
  }

  private func follow(_ members: ClusterMembers, of region: String) {
    guard makeRegionalDialer != nil, isNews(members, of: region) else { return }
    for member in members.members { dial(member, of: region) }
    regional = regional.filter { $0.value.region != region || members.member($0.value.node) != nil }
    let gone = regionalDialers.keys.filter { $0.region == region && members.member($0.node) == nil }
    for key in gone.ordered(by: { $0.node < $1.node }) { stopLink(to: key) }
  }

  private func dial(_ member: Member, of region: String) {
    let key: RegionalNode = RegionalNode(region: region, node: member.node)
    guard regionalDialers[key] == nil, let dialer: Dialer = makeRegionalDialer?(region, member) else { return }
    regional[member.name] = key
    regionalDialers[key] = dialer
    dialer.start()
  }

  private func stopLink(to peer: RegionalNode) {
    regionalDialers.removeValue(forKey: peer)?.stop()
    node.linkDown(peer.node, of: peer.region)
  }

  /// To be called once a second.
  func searchSilentRegions() {
    for search in searches {
      let region: String = search.region
      let hasEnded: Bool = search.look(silentSince: node.silentSince(region: region)) { self.introduce($0, of: region) }
      if hasEnded { followedVersions[region] = nil }
    }
  }

  /// False if the node is known. Of two nodes with one name, the one with the higher number is the successor.
  private func introduce(_ listed: NodeAddress, of region: String) -> Bool {
    let id: NodeID = NodeID(listed.node)
    guard regionalDialers[RegionalNode(region: region, node: id)] == nil else { return false }
    if let namesake: RegionalNode = regional[listed.name] {
      guard namesake.region == region, namesake.node < id else { return false }
      stopLink(to: namesake)
    }
    node.introduce(id, of: region)
    dial(Member(node: id, name: listed.name, address: listed.address), of: region)
    return true
  }
}
