import Environment
import Messages
import Node
import Raft

/// Looks once a second at all that every node shows, as its status page and metrics do, whatever happens to the cluster.
///
/// Nothing in it may stop a node, no total falls while a process lives, and a replica that is shown as healthy holds what its
/// group committed before.
final class OverviewCheck: SimulationCheck {
  private struct Seen {
    var life: UInt64
    var totals: [UInt64]
    var shardTotals: [ShardID: [UInt64]]
  }

  private struct Commits {
    var at: Instant
    var newest: [ShardID: LogIndex]
  }

  private let cluster: SimulatedCluster
  private var seen: [NodeID: Seen] = [:]
  /// What was known to be committed at each look, oldest first.
  private var commits: [Commits] = []
  private var violations: [Violation] = []

  private static let interval = Span.seconds(1)
  /// What was committed so long ago is in every healthy replica: the time that they may lag, by the slowest clock, and a
  /// second for the looks.
  private static let lagMax = Span.seconds(12)
  private static let looksKept = 15

  init(_ cluster: SimulatedCluster) { self.cluster = cluster }

  func begin() { look() }

  func judge() -> [Violation] { violations }

  private func look() {
    cluster.schedule(after: Self.interval) { [self] in look() }
    var newest = commits.last?.newest ?? [:]
    let due = commits.last { cluster.now.since($0.at) >= Self.lagMax }?.newest ?? [:]
    for id in cluster.nodeIDs where !cluster.standsStill(.node(id)) {
      let machine = cluster.machine(id)
      guard let node = machine.node else { continue }
      let overview = node.overview(now: machine.clock.local(cluster.now))
      _ = node.takeRegionDelays()
      compareTotals(overview, of: id, life: machine.life)
      for replica in overview.replicas.map(\.status) {
        if replica.isHealthy, replica.appliedIndex < due[replica.shard] ?? 0 {
          violate(
            "\(Process.node(id)) shows its replica of shard \(replica.shard.rawValue) as healthy, which lacks what was committed long before"
          )
        }
        newest[replica.shard] = max(newest[replica.shard] ?? 0, replica.commitIndex)
      }
    }
    commits.append(Commits(at: cluster.now, newest: newest))
    if commits.count > Self.looksKept { commits.removeFirst() }
  }

  private func compareTotals(_ overview: NodeOverview, of id: NodeID, life: UInt64) {
    let totals = NodeTotal.allCases.map { overview[$0] }
    var shardTotals = seen[id].flatMap { $0.life == life ? $0.shardTotals : nil } ?? [:]
    if let before = seen[id], before.life == life, zip(before.totals, totals).contains(where: { $0 > $1 }) {
      violate("a total of \(Process.node(id)) falls")
    }
    for replica in overview.replicas {
      let now = [replica.status.followerReads, replica.requests.reads, replica.requests.writes]
      if let before = shardTotals[replica.status.shard], zip(before, now).contains(where: { $0 > $1 }) {
        violate("a total of \(Process.node(id)) falls for shard \(replica.status.shard.rawValue)")
      }
      shardTotals[replica.status.shard] = now
    }
    seen[id] = Seen(life: life, totals: totals, shardTotals: shardTotals)
  }

  private func violate(_ text: String) { violations.append(Violation(.overview, text)) }
}
