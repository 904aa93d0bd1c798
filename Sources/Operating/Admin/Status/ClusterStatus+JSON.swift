internal import Items
internal import OS
internal import ServiceKit
internal import Settings
internal import Topology

extension ClusterStatus {
  /// The shards of all regions in one list; what else is beside `regions` concerns the first one, or all.
  public var json: String { value.indented }

  var value: JSONValue {
    JSONValue.members([
      "cluster": .text(cluster), "region": .text(regions.first?.name), "endpoint": .text(regions.first?.endpoint),
      "healthy": .bool(isHealthy), "problems": .array(problems.map { .text($0) }),
      "warnings": .array(warnings.map { .text($0) }), "backups": .array(backups.map(\.json)),
      "postgresBackup": postgresBackup?.json ?? .null,
      "certificates": .array(certificates.map(\.json)),
      "supervisor": .text(supervisor?.rawValue), "checksums": .text(agreement?.rawValue),
      "processes": .array(processes.map { $0.json(protocolVersion: protocolVersion(of: $0)) }),
      "faults": faults.json,
      "metadata": regions.first?.metadata ?? .null, "members": regions.first?.members?.json ?? .null,
      "shards": .array(regions.flatMap { region in region.shards.map { $0.json(in: region) } }),
      "closedShards": .array(regions.flatMap { region in region.closedShards.map { $0.json(in: region) } }),
      "regions": .array(regions.filter { !$0.isQuorum }.map(\.json)),
      "strongTables": regions.first(where: \.isQuorum)?.json ?? .null, "replication": .array(replication.map(\.json)),
      "tables": agreement == nil ? .null : .array(globalTables.map(\.json)),
      "page": .text(page), "trial": .bool(isTrial), "servicesRegion": .text(servicesRegion),
      "likeAmazon": .bool(isLikeAmazon),
    ])
  }
}

extension ClusterStatus.Region {
  var isQuorum: Bool { name == QuorumSettings.regionName }

  fileprivate var json: JSONValue {
    .members([
      "name": .text(name), "endpoint": .text(endpoint), "metadata": metadata, "members": members?.json ?? .null,
    ])
  }

  fileprivate var metadata: JSONValue { groups.first { $0.id == 0 }?.json(in: self) ?? .null }
}

extension ClusterStatus.Process {
  fileprivate func json(protocolVersion: Int?) -> JSONValue {
    .members([
      "name": .text(described.name), "role": .text(described.role.rawValue), "state": .text(state.rawValue),
      "ready": .bool(isReady ?? false), "pid": .integer(state == .down ? nil : described.identity?.pid),
      "address": .text(described.address), "admin": .text(described.admin), "dataDir": .text(described.dataDir),
      "lastLines": .array(lastLines.map { .text($0) }), "disk": disk?.json ?? .null,
      "protocol": .integer(protocolVersion), "version": .text(version), "postgresRole": .text(postgresRole?.rawValue),
      "problems": .array((health?.problems ?? []).map { .text($0) }),
      "stores": .array(ServiceStore.all(of: self).map(\.json)),
    ])
  }
}

extension ClusterStatus.Shard {
  fileprivate func json(in region: ClusterStatus.Region) -> JSONValue {
    let load = load
    return .members([
      "id": .integer(id), "region": .text(region.name), "copies": .integer(region.copies(of: self)),
      "children": .array((split?.children ?? []).map { .integer($0) }),
      "range": range.map { .array([.text($0.first), .text($0.last)]) } ?? .null,
      "leader": .text(leader), "term": .integer(term), "items": .integer(load.items), "bytes": .integer(load.bytes),
      "readsPerSecond": .integer(load.readsPerSecond), "writesPerSecond": .integer(load.writesPerSecond),
      "replicas": .array(replicas.map(\.json)),
    ])
  }
}

extension ClusterStatus.Replica {
  fileprivate var json: JSONValue {
    .members([
      "node": .text(node), "role": .text(role), "appliedIndex": .integer(appliedIndex),
      "logIndex": .integer(logIndex), "healthy": .bool(isHealthy), "reason": .text(reason), "checksum": .text(checksum),
      "checksumIndex": .integer(checksumIndex),
    ])
  }
}
