package import OS
internal import Settings

/// Gives the founders that a node's data directory records, or nil if it has no data. Throws if it cannot be read.
public typealias FounderReader = @Sendable (String) throws -> [UInt32]?
/// Tells whether two data directories of one region are from different foundings. Throws if it cannot read them.
public typealias FoundingTest = @Sendable (String, String) throws -> Bool
/// Gives the number of replicas of each group, as the data directories of a region record it. Nil: as in the topology.
public typealias CopiesReader = @Sendable ([String]) -> [UInt32: Int]?

extension DataFolder {
  /// The topology with the founders that the nodes' data records.
  ///
  /// If a region has lost all its data after nodes came or went, its present nodes found it anew.
  package func withFounders(_ topology: Topology, _ read: FounderReader?) -> Topology {
    var changed: Topology = topology
    for (index, region) in topology.regions.enumerated() where !region.numbers.isEmpty {
      let recorded: [[UInt32]] = region.nodes.compactMap { (name: String) -> [UInt32]? in
        guard let read else { return nil }
        return try? read(dataPath(of: name))
      }
      // The directories may be from two foundings. The nodes of the smaller part then refuse to start.
      let counts: [Int] = recorded.map { (founders: [UInt32]) in recorded.count { $0 == founders } }
      let usual: [UInt32]? = counts.max().flatMap(counts.firstIndex(of:)).map { recorded[$0] }
      changed.regions[index].recordedFounders = hasData(of: region, read) ? usual : region.numbers
    }
    return changed
  }

  /// Refuses a node whose data came back after other nodes were started to found the region anew.
  package func checkFounders(of name: String, _ read: FounderReader?) throws(CommandError) {
    guard let read, let planned: [UInt32] = (try? NodeSettings.load(path: settingsPath(of: name)))?.founders,
      let recorded: [UInt32] = try? read(dataPath(of: name)), recorded != planned
    else { return }
    throw CommandError(
      "its data has other founders than the running nodes were started with. Keep that data. Mount the disks of all "
        + "nodes, then run: \(command("down")), and up again")
  }

  /// Whether any node of the region has data. Data that cannot be read counts too.
  package func hasData(of region: Topology.Region, _ read: FounderReader?) -> Bool {
    guard let read else { return true }
    return region.nodes.contains { (name: String) -> Bool in
      do { return try read(dataPath(of: name)) != nil } catch { return true }
    }
  }
}
