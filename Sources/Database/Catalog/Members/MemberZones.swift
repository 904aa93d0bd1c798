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
