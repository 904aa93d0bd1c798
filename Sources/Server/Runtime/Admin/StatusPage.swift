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
    var json = JSONWriter(capacity: 2_048)
    json.beginObject()
    json.key("name")
    json.string(name)
    json.key("node")
    json.integer(Int(node.configuration.node.rawValue))
    json.key("cluster")
    json.string(node.configuration.cluster)
    write("protocol", UInt64(TransportLimits.protocolVersion), into: &json)
    let known: [Member] = (node.members?.members ?? []) + node.configuration.members
    if let own: Member = known.first(where: { $0.node == node.configuration.node && !$0.zone.isEmpty }) {
      json.key("zone")
      json.string(own.zone)
    }
    json.key("ready")
    json.bool(overview.isReady)
    json.key("diskFull")
    json.bool(overview.isDiskFull)
    json.key("archiveFailing")
    json.bool(overview.isArchiveFailing)
    for (name, total) in [
      ("replicasLost", .replicasLost), ("snapshotsServed", .snapshotsServed),
      ("snapshotsInstalled", .snapshotsInstalled), ("syncs", .journalSyncs),
      ("syncMicroseconds", .journalSyncMicroseconds),
    ] as [(StaticString, NodeTotal)] {
      json.key(name)
      json.integer(Int(clamping: overview[total]))
    }
    write("syncUnderWayMs", overview.syncUnderWay.nanoseconds / 1_000_000, into: &json)
    writeShape(of: node, into: &json)
    write(node.tableBackups, overview.archiveLags, into: &json)
    HotKeysPage.write(overview.hotPartitions, node.catalog, showsKeys: false, into: &json)
    json.key("groups")
    json.beginArray()
    for replica in overview.replicas {
      write(replica, node.openTransactions(of: replica.status.shard), overview, into: &json)
    }
    json.endArray()
    writeReplicatedTables(of: node, into: &json)
    json.key("replication")
    json.beginArray()
    for lag in overview.regionLags { write(lag, overview, metrics, into: &json) }
    json.endArray()
    json.endObject()
    return json.bytes
  }

  /// What a reader without the cluster's folder needs, to see what is missing.
  private static func writeShape(of node: Node, into json: inout JSONWriter) {
    write("shards", UInt64(node.configuration.shards), into: &json)
    write("copies", UInt64(node.configuration.replication), into: &json)
    json.key("members")
    json.beginArray()
    for member in node.members?.members ?? node.configuration.members { json.string(member.name) }
    json.endArray()
  }

  /// A node without the catalog may know a table only by its id. A reader finds the name in another node's answer.
  private static func writeReplicatedTables(of node: Node, into json: inout JSONWriter) {
    json.key("replicatedTables")
    json.beginArray()
    for table in node.catalog?.tables ?? [] where !table.replicas.isEmpty {
      json.beginObject()
      write("id", UInt64(table.id.rawValue), into: &json)
      json.key("name")
      json.string(table.name)
      json.endObject()
    }
    json.endArray()
  }

  private static func write(_ tables: [TableBackups], _ lags: [ArchiveLag], into json: inout JSONWriter) {
    json.key("backups")
    json.beginArray()
    for table in tables {
      json.beginObject()
      write("id", UInt64(table.id.rawValue), into: &json)
      json.key("table")
      json.string(table.name)
      json.key("recovery")
      json.string(table.isRestorable ? "on" : table.hasRecovery ? "starting" : "off")
      write("restorableAgeMs", table.restorableAgeMs, into: &json)
      write("backupAgeMs", table.backupAgeMs, into: &json)
      json.endObject()
    }
    json.endArray()
    json.key("archiveLags")
    json.beginArray()
    for lag in lags where lag.ageMs > 0 {
      json.beginObject()
      write("id", UInt64(lag.table.rawValue), into: &json)
      write("ageMs", lag.ageMs, into: &json)
      json.key("stalled")
      json.bool(lag.isStalled)
      json.endObject()
    }
    json.endArray()
  }

  static func proposed(_ checksums: [(shard: ShardID, index: UInt64)]) -> [UInt8] {
    var json = JSONWriter(capacity: 256)
    json.beginObject()
    json.key("proposed")
    json.beginArray()
    for (shard, index) in checksums {
      json.beginObject()
      json.key("id")
      json.integer(Int(shard.rawValue))
      json.key("index")
      json.integer(Int(clamping: index))
      json.endObject()
    }
    json.endArray()
    json.endObject()
    return json.bytes
  }

  /// What other regions lack of what this node leads.
  private static func write(
    _ lag: RegionLag, _ overview: NodeOverview, _ metrics: RegionMetrics, into json: inout JSONWriter
  ) {
    json.beginObject()
    json.key("table")
    json.string(overview.name(of: lag.table))
    json.key("to")
    json.string(lag.region)
    for (name, value) in [
      ("pendingChanges", lag.changes), ("pendingBytes", lag.bytes), ("oldestMs", lag.ageMs),
    ] as [(StaticString, UInt64)] {
      json.key(name)
      json.integer(Int(clamping: value))
    }
    for (name, quantile) in [("latencyP50Ms", 0.5), ("latencyP99Ms", 0.99)] as [(StaticString, Double)] {
      json.key(name)
      if let latency = metrics.latency(quantile, of: lag.table, to: lag.region) {
        // Measured in whole milliseconds.
        json.integer(Int((Double(latency) / 1e6).rounded()))
      } else {
        json.null()
      }
    }
    json.endObject()
  }

  private static func write(_ digest: TableDigest, _ overview: NodeOverview, into json: inout JSONWriter) {
    json.beginObject()
    json.key("table")
    json.string(overview.name(of: digest.table))
    // Of what that region is to hold by the residency rules; null: of what is here.
    json.key("as")
    if let region = digest.region { json.string(region) } else { json.null() }
    json.key("items")
    json.integer(Int(clamping: digest.items))
    json.key("digest")
    json.string(hex(digest.sum))
    json.endObject()
  }

  private static func write(
    _ shown: NodeOverview.Replica, _ open: (locks: Int, records: Int), _ overview: NodeOverview,
    into json: inout JSONWriter
  ) {
    let replica = shown.status
    json.beginObject()
    json.key("id")
    json.integer(Int(replica.shard.rawValue))
    json.key("range")
    if let range = replica.range {
      json.beginArray()
      json.string(hex(range.lowerBound))
      json.string(hex(range.upperBound))
      json.endArray()
    } else {
      json.null()
    }
    json.key("role")
    json.string(role(replica))
    json.key("leader")
    if let leader = replica.leader { json.integer(Int(leader.rawValue)) } else { json.null() }
    for (name, value) in [
      ("term", replica.term), ("appliedIndex", replica.appliedIndex), ("commitIndex", replica.commitIndex),
      ("logIndex", replica.logIndex), ("items", shown.items), ("bytes", shown.bytes),
      ("readsPerSecond", shown.requestsPerSecond.reads), ("writesPerSecond", shown.requestsPerSecond.writes),
      ("locks", UInt64(clamping: open.locks)), ("transactions", UInt64(clamping: open.records)),
      ("stalenessMs", replica.stalenessMs), ("leadsForMs", shown.leadership.map { $0.nanoseconds / 1_000_000 }),
    ] as [(StaticString, UInt64?)] {
      write(name, value, into: &json)
    }
    json.key("healthy")
    json.bool(replica.isHealthy)
    json.key("reason")
    if let reason = replica.reason { json.string(reason) } else { json.null() }
    json.key("checksum")
    if let checksum = replica.checksum { json.string(hex(checksum)) } else { json.null() }
    write("checksumIndex", replica.checksumIndex, into: &json)
    json.key("digests")
    json.beginArray()
    for digest in replica.digests { write(digest, overview, into: &json) }
    json.endArray()
    json.endObject()
  }

  private static func write(_ name: StaticString, _ value: UInt64?, into json: inout JSONWriter) {
    json.key(name)
    if let value { json.integer(Int(clamping: value)) } else { json.null() }
  }

  private static func role(_ replica: ReplicaStatus) -> String {
    if replica.isLearner { return "learner" }
    switch replica.role {
    case .leader: return "leader"
    case .follower: return "follower"
    case .candidate, .preCandidate: return "candidate"
    }
  }

  static func hex(_ value: UInt64) -> String {
    let digits = String(value, radix: 16)
    return String(repeating: "0", count: 16 - digits.count) + digits
  }
}
