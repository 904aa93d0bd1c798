import Environment
import Messages
import Node
import Raft
import Telemetry

/// What a node shows of one shard: of its replica there, while it has one.
struct ShardMetrics {
  private let levels: [(gauge: Gauge, none: Int64, read: (NodeOverview.Replica) -> Int64)]
  private let totals: [(shown: ObservedTotal, read: (NodeOverview.Replica) -> UInt64)]
  private let locks: Gauge
  private let records: Gauge

  init(_ shard: ShardID, _ registry: inout MetricRegistry) {
    let labels = [Self.label(of: shard)]
    levels = Self.levels.map { (registry.gauge($0.name, help: $0.help, labels: labels), $0.none, $0.read) }
    totals = Self.totals.map { (registry.observedTotal($0.name, help: $0.help, labels: labels), $0.read) }
    Self.retirement(of: shard, &registry).set(0)
    locks = registry.gauge("gantry_transaction_locks", help: "Items that transactions have locked.", labels: labels)
    records = registry.gauge(
      "gantry_transaction_records", help: "Transactions that the shard decides and that have not ended everywhere.",
      labels: labels)
  }

  static func label(of shard: ShardID) -> (name: String, value: String) {
    ("shard", shard == .metadata ? "metadata" : "\(shard.rawValue)")
  }

  static func retirement(of shard: ShardID, _ registry: inout MetricRegistry) -> Gauge {
    registry.gauge("gantry_shard_retired", help: "1 once the shard has split and is gone.", labels: [label(of: shard)])
  }

  func showTransactions(_ open: (locks: Int, records: Int)) {
    locks.set(Int64(open.locks))
    records.set(Int64(open.records))
  }

  /// - Parameter replica: nil where the node has none of the shard. Its totals stay as they were.
  func show(_ replica: NodeOverview.Replica?) {
    for level in levels { level.gauge.set(replica.map(level.read) ?? level.none) }
    guard let replica else { return }
    for total in totals { total.shown.show(total.read(replica)) }
  }

  private typealias Level = (
    name: String, help: String, none: Int64, read: @Sendable (NodeOverview.Replica) -> Int64
  )
  private typealias Total = (name: String, help: String, read: @Sendable (NodeOverview.Replica) -> UInt64)

  private static let levels: [Level] = [
    (
      "gantry_replica_healthy",
      "1 if the replica votes and is up to date, or if this node has no replica of the shard.", 1,
      { $0.status.isHealthy ? 1 : 0 }
    ),
    ("gantry_replica_leader", "1 on the group's leader.", 0, { $0.status.role == .leader ? 1 : 0 }),
    (
      "gantry_replica_term", "The newest term that the replica knows.", 0, { Int64(clamping: $0.status.term) }
    ),
    (
      "gantry_replica_commit_index", "The newest log index known to be committed.", 0,
      { Int64(clamping: $0.status.commitIndex) }
    ),
    (
      "gantry_replica_applied_index", "The newest log index that is applied.", 0,
      { Int64(clamping: $0.status.appliedIndex) }
    ),
    (
      "gantry_replica_staleness_ms",
      "How old an eventually consistent read of the replica may be; -1 before it heard a leader.", -1,
      { $0.status.stalenessMs.map { Int64(clamping: $0) } ?? -1 }
    ),
    (
      "gantry_index_backlog", "Changes that the shard's leader has not yet delivered to global indexes.", 0,
      { Int64($0.indexBacklog.changes) }
    ),
    (
      "gantry_index_lag_ms", "How long the oldest undelivered index change has waited at this leader.", 0,
      { Int64(clamping: $0.indexBacklog.lag.nanoseconds / 1_000_000) }
    ),
    (
      "gantry_stream_bytes", "Size of the shard's stream records, over all tables; 0 except on the leader.", 0,
      { Int64(clamping: $0.streamBytes) }
    ),
    (
      "gantry_shard_items", "Items of the shard's tables, as last counted; -1 before that.", 0,
      { $0.items.map { Int64(clamping: $0) } ?? -1 }
    ),
    (
      "gantry_shard_bytes", "Size of the shard's rows, as last counted; -1 before that.", 0,
      { $0.bytes.map { Int64(clamping: $0) } ?? -1 }
    ),
  ]

  private static let totals: [Total] = [
    (
      "gantry_replica_follower_reads_total", "Eventually consistent reads answered by a follower.",
      { $0.status.followerReads }
    ),
    ("gantry_shard_reads_total", "Reads that this node's replica of the shard was asked for.", { $0.requests.reads }),
    (
      "gantry_shard_writes_total", "Writes that this node's replica of the shard was asked for.", { $0.requests.writes }
    ),
  ]
}
