package import Losses
package import OS
package import Topology

/// What is lost with the files of some nodes of a running cluster.
package struct NodeFiles: Sendable {
  private let status: ClusterStatus

  package init(of folder: DataFolder) async throws(CommandError) {
    status = try await StatusReader(folder).read(checksums: false)
  }

  /// A shard rebuilds lost replicas only from a healthy majority.
  ///
  /// - Parameter advice: what to do if that majority would be gone.
  package func loss(_ action: Loss.Action, of nodes: [String], advice: String) -> Loss {
    let what = "the files of \(nodes.joined(separator: ", "))"
    for region in status.regions {
      for group in region.groups where group.replicas.contains(where: { nodes.contains($0.node) }) {
        let voters = group.replicas.filter { $0.role != "learner" }
        let left = voters.count { $0.isHealthy && !nodes.contains($0.node) }
        guard 2 * left <= max(voters.count, region.copies(of: group)) else { continue }
        return Loss(
          action, what, .lastCopy(advice: "too few healthy replicas would be left to rebuild them. \(advice)"))
      }
    }
    return Loss(action, what, .copied("on the other nodes"))
  }
}
