package import Environment
import Messages
import Raft
import Replicas

/// A node's data directory, on the disk that holds it.
package struct NodeDirectory {
  package var name: String
  package var configuration: NodeConfiguration
  var disk: any Disk

  package init(name: String, _ configuration: NodeConfiguration, on disk: any Disk) {
    self.name = name
    self.configuration = configuration
    self.disk = disk
  }

  var maker: ReplicaMaker { ReplicaMaker(configuration: configuration, disk: disk) }
}

/// Counts the copies of each group in a region's data directories. It changes nothing, and the nodes may run.
package struct SurvivorCensus {
  /// The directories that hold any replica. Their configurations have the founders that they record.
  package private(set) var survivors: [NodeDirectory] = []
  private var copies: [Int]
  private let majority: Int

  /// - Parameter directories: at least one.
  package init(_ directories: [NodeDirectory]) throws {
    let region = directories[0].configuration
    copies = Array(repeating: 0, count: region.shards + 1)
    majority = region.replication / 2 + 1
    var seen: [Identity.Seen] = []
    for var directory in directories {
      guard let identity = try Identity.read(directory.disk, directory.configuration.dataDirectory),
        identity.cluster == region.cluster
      else { continue }
      directory.configuration.founders = identity.nodes
      try identity.check(Identity(directory.configuration), directory: directory.configuration.dataDirectory)
      let holdings = identity.holdings.isEmpty ? Identity(directory.configuration).holdings : identity.holdings
      let held = try holdings.filter {
        try $0.state == .normal && directory.disk.exists("\(directory.maker.directory(of: $0.group))/CURRENT")
      }
      guard !held.isEmpty else { continue }
      for own in identity.allSeen
      where seen.contains(where: { $0.node == own.node && Founding.differs($0.incarnation, own.incarnation) }) {
        throw NodeFailure(
          "\(directory.name) has data from another founding of the region than \(survivors[0].name). Move one away.")
      }
      seen += identity.allSeen
      for holding in held { copies[Int(holding.group.rawValue)] += 1 }
      survivors.append(directory)
    }
  }

  package var hasEveryMajority: Bool { copies.allSatisfy { $0 >= majority } }

  /// Throws unless every group has a copy.
  package func requireCopies() throws(NodeFailure) {
    let missing = copies.indices.filter { copies[$0] == 0 }
    guard missing.isEmpty else { throw .noCopy(of: missing) }
  }
}

extension NodeFailure {
  static func noCopy(of groups: [Int]) -> NodeFailure {
    let names = groups.map { $0 == 0 ? "the catalog" : "shard \($0)" }.joined(separator: ", ")
    return NodeFailure(
      "No node has an intact copy of \(names), so nothing was salvaged. Put more data directories back, or use the "
        + "archive: gantry cluster restore")
  }
}
