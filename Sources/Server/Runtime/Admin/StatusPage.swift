internal import Bytes
import Catalog
import Environment
import Items
import Messages
import Node
import Raft
import Shards
import Transport

/// The JSON of a node's `/status` and `/checksum`. Numbers are clamped: none can stop the node.
enum StatusPage {
  static func status(_ node: Node, name: String, now: Instant, _ metrics: RegionMetrics) -> [UInt8] {
    let overview = node.overview(now: now)
    let own = node.configuration
    let zone = ((node.members?.members ?? []) + own.members).first { $0.node == own.node && !$0.zone.isEmpty }?.zone
    let groups = overview.replicas.map { group($0, node.openTransactions(of: $0.status.shard), overview) }
    return JSONValue(fields: [
      "name": .text(name), "node": .integer(own.node.rawValue), "cluster": .text(own.cluster),
      "protocol": .integer(TransportLimits.protocolVersion), "zone": zone.map { JSONValue.text($0) },
      "ready": .bool(overview.isReady), "diskFull": .bool(overview.isDiskFull),
      "impairment": overview.impairment.map(impairment),
      "archiveFailing": .bool(overview.isArchiveFailing), "replicasLost": .clamped(overview[.replicasLost]),
      "snapshotsServed": .clamped(overview[.snapshotsServed]),
      "snapshotsInstalled": .clamped(overview[.snapshotsInstalled]), "syncs": .clamped(overview[.journalSyncs]),
      "syncMicroseconds": .clamped(overview[.journalSyncMicroseconds]),
      "syncUnderWayMs": .clamped(overview.syncUnderWay.nanoseconds / 1_000_000),
      // With the next three, a reader without the cluster's folder sees what is missing.
      "shards": .integer(node.knownShardMap.shards.count),
      "copies": .integer(node.members?.replication ?? own.replication),
      "members": .array((node.members?.members ?? own.members).map { .text($0.name) }),
      "backups": .array(node.tableBackups.map(backups)), "archiveLags": .array(archiveLags(overview)),
      "hotKeys": HotKeysPage.list(overview.hotPartitions, node.catalog, showsKeys: false),
      "groups": .array(groups), "replicatedTables": .array(replicatedTables(of: node)),
      "replication": .array(overview.regionLags.map { replication($0, overview, metrics) }),
    ]).serialized
  }

  private static func impairment(_ found: Impairment) -> JSONValue {
    .members(["kind": .text(found.rawValue), "text": .text(found.complaint)])
  }

  static func proposed(_ checksums: [(shard: ShardID, index: UInt64)]) -> [UInt8] {
    let list = checksums.map { JSONValue.members(["id": .integer($0.shard.rawValue), "index": .clamped($0.index)]) }
    return JSONValue.members(["proposed": .array(list)]).serialized
  }

  /// A node without the catalog may know a table only by its id. A reader finds the name in another node's answer.
  private static func replicatedTables(of node: Node) -> [JSONValue] {
    (node.catalog?.tables ?? []).filter { !$0.replicas.isEmpty }.map {
      .members(["id": .integer($0.id.rawValue), "name": .text($0.name)])
    }
  }

  private static func backups(of table: TableBackups) -> JSONValue {
    .members([
      "id": .integer(table.id.rawValue), "table": .text(table.name),
      "recovery": .text(table.isRestorable ? "on" : table.hasRecovery ? "starting" : "off"),
      "restorableAgeMs": .clamped(table.restorableAgeMs), "backupAgeMs": .clamped(table.backupAgeMs),
      "showsEncryption": .bool(table.showsEncryption), "hasPolicy": .bool(table.hasPolicy),
    ])
  }

  private static func archiveLags(_ overview: NodeOverview) -> [JSONValue] {
    overview.archiveLags.filter { $0.ageMs > 0 }.map {
      .members(["id": .integer($0.table.rawValue), "ageMs": .clamped($0.ageMs), "stalled": .bool($0.isStalled)])
    }
  }

  /// What other regions lack of what this node leads.
  private static func replication(_ lag: RegionLag, _ overview: NodeOverview, _ metrics: RegionMetrics) -> JSONValue {
    func wholeMs(_ quantile: Double) -> Int? {
      metrics.latency(quantile, of: lag.table, to: lag.region).map { Int((Double($0) / 1e6).rounded()) }
    }
    return .members([
      "table": .text(overview.name(of: lag.table)), "to": .text(lag.region), "pendingChanges": .clamped(lag.changes),
      "pendingBytes": .clamped(lag.bytes), "oldestMs": .clamped(lag.ageMs),
      "latencyP50Ms": .integer(wholeMs(0.5)), "latencyP99Ms": .integer(wholeMs(0.99)),
    ])
  }

  /// It covers what the region `as` is to hold by the residency rules. If that is null, it covers what is here.
  private static func digest(_ digest: TableDigest, _ overview: NodeOverview) -> JSONValue {
    .members([
      "table": .text(overview.name(of: digest.table)), "as": .text(digest.region), "items": .clamped(digest.items),
      "digest": .text(digest.sum.digits(16)),
    ])
  }

  private static func group(
    _ shown: NodeOverview.Replica, _ open: (locks: Int, records: Int), _ overview: NodeOverview
  ) -> JSONValue {
    let replica = shown.status
    let range = replica.range.map {
      JSONValue.array([.text($0.lowerBound.digits(16)), .text($0.upperBound.digits(16))])
    }
    let leadsForMs = shown.leadership.map { $0.nanoseconds / 1_000_000 }
    return .members([
      "id": .integer(replica.shard.rawValue), "range": range ?? .null, "role": .text(role(replica)),
      "leader": .integer(replica.leader?.rawValue), "term": .clamped(replica.term),
      "appliedIndex": .clamped(replica.appliedIndex), "commitIndex": .clamped(replica.commitIndex),
      "logIndex": .clamped(replica.logIndex), "items": .clamped(shown.items), "bytes": .clamped(shown.bytes),
      "readsPerSecond": .clamped(shown.requestsPerSecond.reads),
      "writesPerSecond": .clamped(shown.requestsPerSecond.writes),
      "locks": .integer(open.locks), "transactions": .integer(open.records),
      "stalenessMs": .clamped(replica.stalenessMs), "leadsForMs": .clamped(leadsForMs),
      "healthy": .bool(replica.isHealthy), "reason": .text(replica.reason),
      "checksum": .text(replica.checksum?.digits(16)), "checksumIndex": .clamped(replica.checksumIndex),
      "summing": .bool(replica.isSumming),
      "digests": .array(replica.digests.map { digest($0, overview) }),
    ])
  }

  private static func role(_ replica: ReplicaStatus) -> String {
    if replica.isLearner { return "learner" }
    switch replica.role {
    case .leader: return "leader"
    case .follower: return "follower"
    case .candidate, .preCandidate: return "candidate"
    }
  }
}

extension JSONValue {
  /// Readers take numbers up to `Int.max`.
  static func clamped(_ value: UInt64?) -> JSONValue { .integer(value.map { Int(clamping: $0) }) }
}
