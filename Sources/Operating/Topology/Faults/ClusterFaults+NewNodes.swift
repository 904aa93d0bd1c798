extension ClusterFaults {
  /// Ends the faults of a node that has left. Otherwise the next node of that name would inherit them.
  package mutating func forget(_ node: String) {
    func reduced(_ groups: [[String]]) -> [[String]] {
      let rest: [[String]] = groups.map { $0.filter { $0 != node } }.filter { !$0.isEmpty }
      return rest.count > 1 ? rest : []
    }
    partition = reduced(partition)
    for place in impairments.indices { impairments[place].groups = reduced(impairments[place].groups) }
    impairments.removeAll { $0.groups.isEmpty }
    isolated.removeAll { $0.from == node || $0.to == node }
    clocks.removeAll { $0.name == node }
    disks.removeAll { $0.name == node }
  }

  /// Gives a new node the cuts, delays and losses that all other nodes of its region share. Otherwise its links would
  /// bypass them.
  package mutating func extend(to node: String, beside siblings: [String]) {
    guard let sibling: String = siblings.first else { return }
    func extended(_ groups: [[String]]) -> [[String]] {
      groups.map { group in
        // A node of another region may have had the name.
        let others: [String] = group.filter { $0 != node }
        if siblings.allSatisfy({ group.contains($0) }) { return others + [node] }
        return others.isEmpty ? group : others
      }
    }
    partition = extended(partition)
    for place in impairments.indices { impairments[place].groups = extended(impairments[place].groups) }
    for place in links.indices { links[place].groups = extended(links[place].groups) }
    let cuts: [OneWay] = isolated.filter { $0.from != node && $0.to != node }
    for cut in cuts {
      if cut.from == sibling, siblings.allSatisfy({ cuts.contains(OneWay(from: $0, to: cut.to)) }) {
        apply(.isolate(from: node, to: cut.to))
      }
      if cut.to == sibling, siblings.allSatisfy({ cuts.contains(OneWay(from: cut.from, to: $0)) }) {
        apply(.isolate(from: cut.from, to: node))
      }
    }
  }
}
