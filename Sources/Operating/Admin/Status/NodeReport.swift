internal import Items

/// One node's answer to `GET /status`.
struct NodeReport: Sendable {
  struct Group: Sendable {
    var id: Int
    var range: (first: String, last: String)?
    var replica: ClusterStatus.Replica
  }

  var name: String
  var groups: [Group]
  /// The names of tables that the node calls `table ID`, because it does not have the catalog.
  private var tableNames: [String: String] = [:]
  /// Its log cannot grow.
  var isDiskFull: Bool
  var impairmentWarning: String? { json["impairment"]?["text"]?.text.map { "\(name) \($0), so leaders avoid it" } }
  var isArchiveFailing: Bool { json["archiveFailing"]?.bool ?? false }
  /// The newest version of the protocol between processes that it speaks. Nil for a release that does not say so.
  var protocolVersion: Int? { json["protocol"]?.integer }
  /// The whole answer.
  var json: JSONValue
  /// The name under which its address was given.
  var askedAs: String = ""

  init?(_ body: [UInt8]) {
    guard let json = try? JSONValue(parsing: body), let name = json["name"]?.text,
      let entries = json["groups"]?.elements
    else { return nil }
    (self.name, self.json) = (name, json)
    groups = entries.compactMap { Group($0, node: name) }
    isDiskFull = json["diskFull"]?.bool ?? false
  }

  /// How far other regions are behind it.
  ///
  /// - Parameter region: the node's own.
  func lags(from region: String) -> [ReplicationLag] {
    (json["replication"]?.elements ?? []).compactMap { (entry: JSONValue) -> ReplicationLag? in
      guard var lag: ReplicationLag = ReplicationLag(entry, from: region) else { return nil }
      lag.table = tableNames[lag.table] ?? lag.table
      return lag
    }
  }

  /// The reports of one region, in which each table has its name if any of the nodes knows it.
  static func sharingTableNames(_ reports: [NodeReport]) -> [NodeReport] {
    var names: [String: String] = [:]
    for table in reports.flatMap({ $0.json["replicatedTables"]?.elements ?? [] }) {
      if let id: Int = table["id"]?.integer { names["table \(id)"] = table["name"]?.text }
    }
    return reports.map { (report: NodeReport) -> NodeReport in
      var named: NodeReport = report
      named.tableNames = names
      for group in named.groups.indices {
        for (place, digest) in report.groups[group].replica.digests.enumerated() {
          named.groups[group].replica.digests[place].table = names[digest.table] ?? digest.table
        }
      }
      return named
    }
  }
}

extension NodeReport.Group {
  fileprivate init?(_ json: JSONValue, node: String) {
    guard let id = json["id"]?.integer, let role = json["role"]?.text else { return nil }
    self.id = id
    if let first = json["range"]?[0]?.text, let last = json["range"]?[1]?.text { range = (first, last) }
    replica = ClusterStatus.Replica(
      node: node, role: role, term: json["term"]?.unsigned ?? 0, appliedIndex: json["appliedIndex"]?.unsigned,
      logIndex: json["logIndex"]?.unsigned, isHealthy: json["healthy"]?.bool ?? false, reason: json["reason"]?.text,
      checksum: json["checksum"]?.text, checksumIndex: json["checksumIndex"]?.unsigned,
      digests: (json["digests"]?.elements ?? []).compactMap { ReplicatedTableDigest($0) }, load: ShardLoad(json),
      isSumming: json["summing"]?.bool)
  }
}

extension JSONValue {
  fileprivate var unsigned: UInt64? { integer.flatMap { UInt64(exactly: $0) } }
}

extension ClusterStatus.Shard {
  /// One entry a group from what the nodes say of it. Of two that call themselves leader, the later term counts: the
  /// other does not know yet.
  ///
  /// - Parameters:
  ///   - silent: nodes that did not answer.
  ///   - everyNodeHasAll: whether a silent node holds a replica of every group; else where they lie is not known here.
  ///   - shards: how many the region has. If any node answers, a group that none reports is listed too.
  ///   - view: the members, if they have changed. They then say which groups there are.
  static func merged(
    _ reports: [NodeReport], silent: [String], everyNodeHasAll: Bool, shards: Int? = nil, view: MembersView? = nil
  ) -> [ClusterStatus.Shard] {
    var byID: [Int: ClusterStatus.Shard] = [:]
    if let groups = view?.bornGroups, !reports.isEmpty {
      for group in groups {
        byID[group.id] = ClusterStatus.Shard(id: group.id, term: 0, replicas: [], copies: group.nodes.count)
      }
      for split in view?.splits ?? [] where split.phase != "preparing" { byID[split.parent]?.split = split }
    } else if let shards, shards > 0, !reports.isEmpty {
      for id in 0...shards { byID[id] = ClusterStatus.Shard(id: id, range: nil, leader: nil, term: 0, replicas: []) }
    }
    for report in reports {
      for group in report.groups where view == nil || byID[group.id] != nil {
        var shard = byID[group.id] ?? ClusterStatus.Shard(id: group.id, range: nil, leader: nil, term: 0, replicas: [])
        if shard.split == nil { shard.range = shard.range ?? group.range }
        shard.replicas.append(group.replica)
        byID[group.id] = shard
      }
    }
    return byID.values.sorted { $0.id < $1.id }.map { shard in
      var shard = shard
      let leader = shard.replicas.filter { $0.role == "leader" }.max { $0.term < $1.term }
      shard.leader = leader?.node
      shard.term = shard.replicas.map(\.term).max() ?? 0
      if everyNodeHasAll { shard.replicas += silent.map { ClusterStatus.Replica(node: $0, role: "unknown") } }
      shard.replicas.sort { $0.node < $1.node }
      return shard
    }
  }

  /// Whether a replica has passed that entry and will show no sum of it, as after a snapshot or a restart.
  func hasSkippedSum(at index: UInt64) -> Bool {
    replicas.contains { $0.isSumming == false && $0.appliedIndex ?? 0 >= index && $0.checksumIndex ?? 0 < index }
  }

  /// Equal, unequal or not all there, of the replicas that answered and are at or past `index`.
  func agreement(at index: UInt64) -> ClusterStatus.Agreement {
    let answering = replicas.filter { $0.role != "unknown" }
    let sums = answering.filter { $0.checksumIndex ?? 0 >= index }
    guard sums.count == answering.count, !sums.isEmpty, Set(sums.map(\.checksumIndex)).count == 1 else {
      return .incomplete
    }
    return Set(sums.map(\.checksum)).count == 1 ? .equal : .unequal
  }
}
