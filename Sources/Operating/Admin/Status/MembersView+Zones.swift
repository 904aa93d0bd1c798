extension MembersView {
  /// In the order of their first nodes.
  var zones: [String] {
    members.compactMap(\.zone).reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
  }

  func zone(of name: String) -> String? { members.first { $0.name == name }?.zone }

  /// The zone with the fewest nodes. Nil in a cluster without zones.
  var smallestZone: String? { zones.min { nodes(in: $0).count < nodes(in: $1).count } }

  private func nodes(in zone: String) -> [String] { members.filter { $0.zone == zone }.map(\.name) }

  /// The zones, and which of them must not fail. Nil in a cluster without zones.
  var zoneText: String? {
    guard !zones.isEmpty else { return nil }
    let list: String = zones.map { "\($0) (\(nodes(in: $0).joined(separator: ", ")))" }.joined(separator: ", ")
    guard !criticalZones.isEmpty else {
      return "Zones: \(list). No zone holds the majority of a shard."
    }
    return "Zones: \(list). Without zone \(criticalZones.joined(separator: " or ")), some shards have no majority."
  }
}
