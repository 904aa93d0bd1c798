import Messages

/// Nodes of one zone may fail together, so a group's replicas belong in different zones.
extension ClusterMembers {
  public var hasZones: Bool { members.contains { !$0.zone.isEmpty } }

  /// The zones without which some group has no majority, in the order of their first nodes.
  public var criticalZones: [String] {
    var zones: [String] = []
    for member: Member in members where !member.zone.isEmpty && !zones.contains(member.zone) {
      zones.append(member.zone)
    }
    return zones.filter { zone in
      let inside = Set(members.filter { $0.zone == zone }.map(\.node))
      return places.contains { 2 * $0.nodes.count(where: inside.contains) >= $0.nodes.count }
    }
  }
}
