import Catalog
import Messages

/// How many replicas fit into the files that a node's process may have open. A node that cannot open a file stops, so
/// whatever does not fit is refused before it begins.
struct FileBudget {
  let filesMax: Int

  /// A replica with a stream was measured to have six or seven. A large one has more.
  private static let filesOfReplica = 8
  /// The journal, the connections and the event loop.
  private static let filesOfNode = 64

  private static func files(for replicas: Int) -> Int { filesOfNode + replicas * filesOfReplica }

  private func shortage(_ replicas: Int, _ name: String) -> String {
    "about \(Self.files(for: replicas)) open files for \(replicas) replicas, and the limit of \(name) is \(filesMax). "
      + "Raise the hard limit of every node (ulimit -Hn, or LimitNOFILE of systemd), and start the nodes again"
  }

  /// What to tell the operator of a node that starts with too many replicas; nil if they fit.
  func shortage(atStartWith replicas: Int) -> String? {
    Self.files(for: replicas) > filesMax ? "The node needs \(shortage(replicas, "its process"))." : nil
  }

  /// Nodes do not know each other's limits. Any node may get any replica, so this node's limit counts for all.
  ///
  /// - Parameter own: this node's name.
  func check(_ request: MemberRequest, from current: ClusterMembers, to next: ClusterMembers, own: String)
    throws(MemberRefusal)
  {
    var splitsLeft = 0
    if case .splitWithin(_, let total) = request {
      splitsLeft = min(total, ClusterMembers.shardsMax) - next.plannedShards
    }
    let replicas = next.replicasOfBusiestNode(afterSplits: splitsLeft)
    let grows = replicas > current.replicasOfBusiestNode(afterSplits: 0)
    guard grows, Self.files(for: replicas) > filesMax else { return }
    throw MemberRefusal("a node would need \(shortage(replicas, own))")
  }
}

extension ClusterMembers {
  /// Parents count too: they stay for a while after their splits.
  fileprivate func replicasOfBusiestNode(afterSplits splits: Int) -> Int {
    let staying = max(1, members.count { !$0.isLeaving })
    let all = (places.count + 2 * splits) * replication
    let evenShare = (all + staying - 1) / staying
    return members.reduce(evenShare) { max($0, groups(on: $1.node).count) }
  }
}

extension NodeConfiguration {
  var fileBudget: FileBudget? { openFilesMax.map(FileBudget.init) }
}
