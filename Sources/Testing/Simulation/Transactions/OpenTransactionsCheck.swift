import Catalog
import Messages
import Node

/// No lock and no transaction record is left in the end.
///
/// The last looks of all checks wait until the leaders have none, because an open transaction may still change items.
final class OpenTransactionsCheck: SimulationCheck {
  private let cluster: SimulatedCluster
  private var isFinished: Bool = false

  init(_ cluster: SimulatedCluster) { self.cluster = cluster }

  var isIdle: Bool { leftover == nil }

  func finish() { isFinished = true }

  func judge() -> [Violation] {
    guard isFinished, let (id, shard, open) = leftover else { return [] }
    let place: String = "shard \(shard.rawValue) at \(Process.node(id))\(cluster.place.map { " in \($0.name)" } ?? "")"
    return [Violation(.transactions, "\(place) is left with \(open.locks) locks and \(open.records) records")]
  }

  private var leftover: (NodeID, ShardID, (locks: Int, records: Int))? {
    let shards = cluster.shardMap.allShards.map(\.id)
    for machine in cluster.machines {
      guard let node = machine.node else { continue }
      for shard in shards where isFinished || node.leads(shard) {
        let open: (locks: Int, records: Int) = node.openTransactions(of: shard)
        if open.locks + open.records > 0 { return (machine.id, shard, open) }
      }
    }
    return nil
  }
}
