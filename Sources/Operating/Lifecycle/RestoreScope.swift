internal import Losses
internal import OS
internal import Topology

/// Which regions of a local cluster a restore starts anew, and what that gives up. It judges by the nodes' folders, because a
/// region that does not answer may be whole.
struct RestoreScope: Sendable {
  struct Region: Sendable {
    let name: String
    let nodes: [String]
    /// The nodes whose folders are not empty.
    let holders: [String]
    /// No majority of its nodes has replicas, and some are missing. With few shards, healthy nodes may have none.
    let isLost: Bool
    /// With more nodes than copies, a shard can lose its majority although the region is not lost.
    let hasLostShard: Bool
  }

  let renewed: [Region]
  /// Whether that is every region.
  let isWhole: Bool
  /// The nodes of the quorum, if they start anew too. A cluster that is renewed as a whole gets a new id.
  let quorumNodes: [String]
  private let quorumHolders: [String]
  private let isNamed: Bool
  private let discardsNodes: Bool
  private let salvageCommand: String

  /// - Parameter named: the regions of `--region`.
  init(_ folder: DataFolder, _ topology: Topology, named: [String], discardsNodes: Bool, _ read: CopiesReader?)
    throws(CommandError)
  {
    let names = topology.regions.map(\.name)
    guard named.allSatisfy(names.contains) else {
      throw CommandError("the cluster's regions are \(names.joined(separator: ", "))", exitCode: 2)
    }
    let state = try ClusterState.load(folder)
    let grown = state.map { topology.fitted(to: $0).following($0) } ?? topology
    let all = zip(topology.regions, grown.regions).map { planned, made in
      let nodes = made.nodes
      let replicas = nodes.map { node in
        Files.names(in: folder.dataPath(of: node)).filter { $0.hasPrefix("shard-") || $0 == "metadata" }
      }
      let whole = replicas.filter { !$0.isEmpty }
      let copies = Dictionary(grouping: replicas.joined(), by: { $0 }).mapValues(\.count)
      let first = Dictionary(uniqueKeysWithValues: (0...UInt32(made.shards)).map { ($0, made.replication) })
      let lacksMajority = (read?(nodes.map { folder.dataPath(of: $0) }) ?? first).contains { group, count in
        copies[group == 0 ? "metadata" : "shard-\(group)", default: 0] <= count / 2
      }
      let known = Set(planned.nodes + nodes).sorted()
      return Region(
        name: made.name, nodes: known, holders: known.filter(folder.hasData),
        isLost: whole.count <= nodes.count / 2 && lacksMajority,
        hasLostShard: whole.count < nodes.count && lacksMajority)
    }
    let wasInterrupted = EmptyStart(topology, in: folder).isUnfinished
    let lost = wasInterrupted ? all : all.filter(\.isLost)
    renewed = named.isEmpty ? (lost.isEmpty ? all : lost) : all.filter { named.contains($0.name) }
    isWhole = renewed.count == all.count
    quorumNodes = isWhole ? topology.quorum?.nodes ?? [] : []
    quorumHolders = quorumNodes.filter(folder.hasData)
    isNamed = !named.isEmpty || all.count == 1 || wasInterrupted
    self.discardsNodes = discardsNodes
    salvageCommand = folder.command("salvage")
  }

  /// Blocks while it compares.
  func losses(comparing compare: SourceComparison.Reader?) -> [Loss] {
    let regionLosses = renewed.filter { !$0.holders.isEmpty }.map {
      loss(of: $0, $0.isLost || $0.hasLostShard ? compare?($0.name) : nil)
    }
    guard !quorumHolders.isEmpty else { return regionLosses }
    let what = "the strong tables on \(quorumHolders.joined(separator: ", ")), which may be newer than the archive"
    return regionLosses + [Loss(.forget, what, discardsNodes ? .named : .lastCopy(advice: "add --discard-nodes"))]
  }

  private func loss(of region: Region, _ comparison: SourceComparison?) -> Loss {
    let state = comparison?.survivorsText ?? "which may be newer than the archive"
    let what = "the data of \(region.holders.joined(separator: ", ")) in \(region.name), \(state)"
    if let advice = advice(for: region, comparison) { return Loss(.forget, what, .lastCopy(advice: advice)) }
    let other = region.isLost || region.hasLostShard ? "; `\(salvageCommand)` would use it instead" : ""
    return Loss(.forget, "\(what) (it stays on disk as data.discarded-TIME\(other))", .named)
  }

  private func advice(for region: Region, _ comparison: SourceComparison?) -> String? {
    let isMeant = region.isLost || isNamed
    if discardsNodes, isMeant { return nil }
    let flags = "--discard-nodes" + (isMeant ? "" : " --region \(region.name)")
    if let comparison { return comparison.restoreAdvice(flags) }
    if region.isLost || region.hasLostShard {
      return "to rebuild the region from that data, run `\(salvageCommand)`. To give it up, add \(flags)"
    }
    return "a majority of its nodes has data, so start the cluster and replace the others. If that data is damaged or "
      + "unwanted, or a restore was interrupted, use \(flags)"
  }
}
