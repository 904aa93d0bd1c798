import Environment
import Raft
import Replicas
import Shards

/// Computes a replica's checksum on a thread when an entry of its log asks for one.
final class ChecksumService: NodeService {
  struct Checksum {
    /// The entry whose state was summed.
    var index: LogIndex
    var sum: UInt64
    var digests: [TableDigest]
  }

  private unowned let node: Node
  private var newest: [GroupID: Checksum] = [:]
  /// The group of each sum that is being computed.
  private(set) var running: [GroupID] = []

  init(_ node: Node) { self.node = node }

  subscript(group: GroupID) -> Checksum? { newest[group] }

  func left(_ replica: Replica, now: Instant) { newest[replica.group] = nil }

  func follow(_ output: ReplicaOutput, now: Instant) {
    for (group, index, job) in output.checksums {
      running.append(group)
      node.run(on: .background, storeOf: group, job.run) { [unowned self] error, now in
        job.close()
        if let position = running.firstIndex(of: group) { running.remove(at: position) }
        if error == nil, node.replica(group) != nil, let sum = job.result {
          newest[group] = Checksum(index: index, sum: sum, digests: job.digests)
        }
        node.losses.lose(group, ifDamagedBy: error, now: now)
      }
    }
  }
}
