public import Messages

extension Catalog {
  /// Whether shards lie on other nodes, and the catalog does not say where those are. It lists addresses only after the first
  /// change of members, so a region that was founded anew has none.
  public func lacksAddresses(besides known: [NodeID]) -> Bool {
    members == nil && shardMap?.shards.contains { !$0.nodes.allSatisfy(known.contains) } == true
  }
}
