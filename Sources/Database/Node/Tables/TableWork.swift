import Catalog
import Environment
import Messages

/// What every shard, or another region, has to agree to before a table's next step.
enum TableWork: Equatable {
  /// The settings of that version.
  case configure(version: UInt64)
  case drop
  case confirm(index: TableID)
  /// Regions are told of the replica, shards asked whether all has arrived there.
  case replica(region: String)
  /// Regions are told what all replicas have in common now.
  case share(ItemVersion)
  /// The replica's region is told that it goes.
  case retire(region: String)
  /// Regions are told that the replica goes from this one, or was given up.
  case leave(region: String)
  /// Regions are asked whether they have finished telling each other that the replica was given up. Until then their
  /// commands would also remove a replica that is added again.
  case confirmRemoval(region: String)
  /// A table that is being deleted sends its last writes to the region, unless that stays without a table.
  case confirmMissing(region: String)
  /// Shards are asked whether their writes have arrived. In the next stage, regions are told to give this replica up.
  case disassociate(Disassociation)

  enum Target: Equatable {
    case shard(ShardID)
    case region(String)
  }

  /// All that is open for the table.
  static func all(on table: Table) -> [TableWork] {
    switch table.status {
    case .creating, .updating: [.configure(version: table.settingsVersion)]
    // Tell the other regions first, while the catalog still lists them for the table.
    case .deleting:
      if let own: String = table.definition.replicas?.own, !table.replicatedTo.isEmpty {
        [.leave(region: own)] + retirements(table) + table.replicatedTo.map { .confirmMissing(region: $0) }
      } else {
        [.drop]
      }
    case .active: all(onActive: table)
    }
  }

  /// The quorum goes last, and comes first (``comingFirst(in:)``). Two replicas without it would both take writes.
  private static func retirements(_ table: Table) -> [TableWork] {
    #if GANTRY_PLANTS
      if Plants.planted == .strongQuorumLeavesFirst, table.quorum?.status == .draining {
        return [.retire(region: StrongQuorum.name)]
      }
    #endif
    return table.removals.filter { $0.region != StrongQuorum.name || table.replicatedTo.count == 1 }
      .map { .retire(region: $0.region) }
  }

  /// The regions that may be told of a new replica now.
  private static func comingFirst(in table: Table) -> [String] {
    table.quorum?.isMadeFromHere == true ? [StrongQuorum.name] : table.replicatedTo
  }

  private static func all(onActive table: Table) -> [TableWork] {
    var works: [TableWork] = retirements(table)
    for index in table.indexes where index.status == .creating { works.append(.confirm(index: index.id)) }
    for replica in table.replicas {
      switch replica.status {
      case .creating where comingFirst(in: table).contains(replica.region):
        works.append(.replica(region: replica.region))
      case .deleting where replica.isAnnounced && !table.replicatedTo.isEmpty:
        works.append(.confirmRemoval(region: replica.region))
      case .deleting: works.append(.leave(region: replica.region))
      case .creating, .active, .failed, .draining, .left: break
      }
    }
    if table.isSharing, let version: ItemVersion = table.shared { works.append(.share(version)) }
    // The others first get the settings that were changed here.
    if table.disassociation.isUnderWay, !table.isSharing || table.disassociation.stage == .telling {
      works.append(.disassociate(table.disassociation))
    }
    return works
  }

  /// Closed shards follow the settings, because these name the readers of their feeds. Only open shards confirm copies: each
  /// answers for its ancestors too (TRAPS 68).
  func targets(on table: Table, _ map: ShardMap) -> [Target] {
    #if GANTRY_PLANTS
      if Plants.planted == .tableChangeCountsOldShards, case .configure = self, let parent = map.closedShards.last?.id {
        return map.allShards.filter { map.parent(of: $0.id) != parent }.map { .shard($0.id) }
      }
    #endif
    let open: [Target] = map.shards.map { .shard($0.id) }
    let shards: [Target] = map.allShards.map { .shard($0.id) }
    let regions: [Target] = table.replicatedTo.map { .region($0) }
    switch self {
    case .configure, .drop: return shards
    case .confirm: return open
    case .replica: return Self.comingFirst(in: table).map { .region($0) } + open
    case .share:
      return table.replicas.filter { $0.status == .creating || $0.status == .active }.map { .region($0.region) }
    case .retire(let region), .confirmMissing(let region): return [.region(region)]
    case .leave(let region): return regions + (table.definition.replicas?.own == region ? shards : [.region(region)])
    case .confirmRemoval: return regions
    case .disassociate(let state): return state.stage == .sending ? open : regions
    }
  }

  /// The command that follows when every target has agreed.
  func completion(on table: Table) -> CatalogCommand {
    switch self {
    case .configure(let version): .activate(table.id, version: version)
    case .drop: .forget(table.id)
    case .disassociate(let state): table.command(toReach: state.stage == .sending ? .telling : .told)
    case .confirm(let index): .completeIndex(index, of: table.id)
    case .replica(let region): .completeReplica(region, of: table.id)
    case .share(let version): .completeShare(version, of: table.id)
    // The region does not have the table: it never had it, or has lost it.
    case .retire(let region), .confirmMissing(let region): .abandonReplica(uniqueID: table.uniqueID, region: region)
    case .leave(let region) where table.status == .active && !table.replicatedTo.isEmpty:
      .announceRemoval(region, of: table.id)
    case .leave(let region), .confirmRemoval(let region): .forgetReplica(region, of: table.id)
    }
  }
}

extension Table {
  /// A strong table's writes are with its quorum. A replica that was never finished took none, and may not exist.
  func mayOweWrites(to region: String) -> Bool {
    !isStrong && !awaitsItems && replicas.contains { $0.region == region && $0.status != .creating }
  }
}
