import Bytes
import Messages
import Raft
import Replicas
import Shards

extension Node {
  /// Stands for the archived tables of the chosen replicas. Its cost does not depend on the number of tables.
  ///
  /// - Parameter seed: tells the marks of two processes apart.
  func archiveMark(seed: UInt64 = 0, of isChosen: (Replica) -> Bool) -> ArchiveMark {
    var writer = ByteWriter()
    for replica in replicas {
      guard let archive = replica.shard?.archive, !archive.tables.isEmpty, isChosen(replica) else { continue }
      writer.shard(replica.group.shard)
      writer.u64(replica.raft.id.rawValue)
      writer.u64(archive.revision)
      writer.varint(UInt64(archive.tables.count))
    }
    return ArchiveMark(value: Hash64.hash(writer.bytes, seed: seed))
  }
}
