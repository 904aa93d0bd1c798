import Catalog
import Environment
import Messages
import Raft
import Replicas

/// Puts what parents report into the members, on the leader of the metadata group. Reports are repeated, so they may be lost.
struct SplitRecorder {
  private var reports: [ShardSplit] = []

  mutating func take(_ report: ShardSplit, on node: Node) -> Answer {
    let metadata = node.replica(.metadata)
    guard metadata?.isServing == true else { return .refused(.notLeader(leader: metadata?.leader)) }
    if !reports.contains(report) { reports.append(report) }
    return .done
  }

  mutating func record(on node: Node, now: Instant) {
    guard !reports.isEmpty, let metadata = node.replica(.metadata), metadata.isServing,
      !node.membership.isChanging,
      let next = node.catalog?.members?.following(exchange(&reports, with: []))
    else { return }
    node.membership.propose(next, now: now)
  }
}
