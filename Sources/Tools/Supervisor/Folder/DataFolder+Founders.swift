/// Gives the founders that a node's data directory records, or nil if it has no data. Throws if it cannot be read.
public typealias FounderReader = @Sendable (String) throws -> [UInt32]?

extension DataFolder {
  /// The topology with the founders that the nodes' data records.
  ///
  /// If a region has lost all its data after nodes came or went, its present nodes found it anew.
  func withFounders(_ topology: Topology, _ read: FounderReader?) -> Topology {
    var changed: Topology = topology
    for (index, region) in topology.regions.enumerated() where !region.numbers.isEmpty {
      let recorded: [[UInt32]] = region.nodes.compactMap { (name: String) -> [UInt32]? in
        guard let read else { return nil }
        return try? read(dataPath(of: name))
      }
      changed.regions[index].recordedFounders = hasData(of: region, read) ? recorded.first : region.numbers
    }
    return changed
  }

  /// Whether any node of the region has data. Data that cannot be read counts too.
  func hasData(of region: Topology.Region, _ read: FounderReader?) -> Bool {
    guard let read else { return true }
    return region.nodes.contains { (name: String) -> Bool in
      do { return try read(dataPath(of: name)) != nil } catch { return true }
    }
  }
}
