import Messages

/// Nodes of one zone may fail together, so a group's replicas belong in different zones.
extension ClusterMembers {
  public var hasZones: Bool { members.contains { !$0.zone.isEmpty } }

  /// The zones without which some group has no majority, in the order of their first nodes.
  public var criticalZones: [String] {
    var zones: [String] = []
    for member: Member in members where !member.zone.isEmpty && !zones.contains(member.zone) {
      let isCritical: Bool = places.contains { 2 * neighbours(of: member.node, among: $0.nodes) >= $0.nodes.count }
      if isCritical { zones.append(member.zone) }
    }
    return zones
  }

  /// How many of `holders` are in the node's zone, not counting `other`.
  func neighbours(of node: NodeID, among holders: [NodeID], but other: NodeID? = nil) -> Int {
    guard let zone: String = member(node)?.zone, !zone.isEmpty else { return 0 }
    return holders.count { $0 != other && member($0)?.zone == zone }
  }
}

extension Catalog {
  /// As a process of a release without zones can read it.
  public var withoutZones: Catalog {
    guard var plain: ClusterMembers = members else { return self }
    for position: Int in plain.members.indices { plain.members[position].zone = "" }
    if plain.plan?.kind == .spread { plain.plan?.kind = .add }
    var copy: Catalog = self
    copy.members = plain
    return copy
  }
}
