import Bytes
import Catalog
import Environment
import Journal
import Messages
import Raft
import Replicas
import Shards
import Store

/// Makes replicas and the stores under them: of a new node, of one that is opened again, and those that replace lost ones.
struct ReplicaMaker {
  let configuration: NodeConfiguration
  let disk: any Disk
  let clock: ClusterClock
  /// One copy for all replicas.
  private let initialMap: ShardMap

  init(configuration: NodeConfiguration, disk: any Disk) {
    self.configuration = configuration
    self.disk = disk
    initialMap = configuration.initialMap
    clock = ClusterClock(own: configuration.node, hasOtherRegions: !configuration.regions.isEmpty)
  }

  func directory(of group: GroupID) -> String {
    let name = group == .metadata ? "metadata" : "shard-\(group.rawValue)"
    return "\(configuration.dataDirectory)/\(name)"
  }

  /// The group whose store a folder of that name holds.
  static func group(ofFolder name: String) -> GroupID? {
    if name == "metadata" { return .metadata }
    return name.hasPrefix("shard-") ? UInt32(name.dropFirst(6)).map { GroupID($0) } : nil
  }

  var journalDirectory: String { "\(configuration.dataDirectory)/journal" }

  /// The journal's files parse for this node of this cluster only.
  func journal(isUsed: Bool) -> JournalConfiguration {
    var journal: JournalConfiguration = configuration.journal
    journal.expectsRecords = isUsed
    journal.salt = Hash64.hash(Array(configuration.cluster.utf8), seed: UInt64(configuration.node.rawValue))
    journal.cipher = configuration.cipher
    return journal
  }

  /// Blocks. Makes the store if there is none; `seed` draws its identity.
  func openStore(_ group: GroupID, seed: UInt64) throws(StoreError) -> ShardStore {
    try ShardStore.open(disk: disk, directory: directory(of: group), configuration: store(group, seed: seed))
  }

  func store(_ group: GroupID, seed: UInt64) -> StoreConfiguration {
    var store = StoreConfiguration(seed: seed)
    store.cipher = configuration.cipher
    store.sorted = configuration.sortedFiles
    if let bytes = configuration.storeCacheBytes {
      store.writerCacheBytes = bytes
      store.readerCacheBytes = bytes
      store.viewCacheBytes = bytes
    }
    if let bytes = configuration.storePageBytes { store.pageBytes = bytes }
    if group != .metadata {
      store.appended = ShardMachine.appendedRows
      if let bytes = configuration.appendedFileBytes {
        store.appended?.fileBytes = bytes
      } else {
        store.appended?.fitFiles(toBound: configuration.streams.bytesMax)
      }
    }
    return store
  }

  func replica(
    _ group: GroupID, _ id: ReplicaID, _ recovered: Recovered, _ store: ShardStore, random: inout SeededRandom,
    now: Instant
  ) throws -> Replica {
    let raft = RaftGroup(
      configuration: configuration.raft, id: id, recovered: recovered, random: SeededRandom(seed: random.next()),
      now: now)
    return try Replica(
      group: group, raft: raft, store: store, initialMap: initialMap, clock: clock,
      residencyHash: configuration.residencyHash, entryBytesMax: configuration.journal.entryBytesMax,
      fixesScanOrder: configuration.fixesScanOrder)
  }
}
