import Catalog
public import Environment
import Messages
public import Raft
import Replicas
import Shards

/// How far a node has come with the newest compaction since its start.
public struct CompactionProgress: Sendable {
  /// The raw values appear in JSON.
  public enum Phase: String, Sendable { case stores, journal, done, failed }

  public var id: String
  public var phase = Phase.stores
  public var replicas: Int
  public var replicasDone = 0
  /// Of the stores' files.
  public var bytesBefore: UInt64 = 0
  public var bytesAfter: UInt64 = 0
  /// What it waits for, or why it failed.
  public var reason: String?
}

extension Node {
  /// Takes out of the node's files what was deleted or overwritten up to these entries.
  public func compact(id: String, through indexes: [GroupID: LogIndex], now: Instant) {
    compaction.begin(id: id, through: indexes, now: now)
  }

  public var compactionProgress: CompactionProgress? { compaction.progress }

  public var commits: [(group: GroupID, index: LogIndex)] { replicas.map { ($0.group, $0.raft.commit) } }

  /// The ids of the tables whose deleted items a compaction may leave, by the name of the place.
  public var deletedDataPlaces: [String: Set<UInt32>] {
    let backups = (catalog?.backups ?? []).map { (place: DeletedDataPlace.archive, table: $0.table.id) }
    return (replicas.flatMap { $0.shard?.deletedDataPlaces ?? [] } + backups).reduce(into: [:]) {
      $0[$1.place.rawValue, default: []].insert($1.table.rawValue)
    }
  }
}
