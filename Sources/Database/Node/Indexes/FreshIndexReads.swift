import Environment
import Messages
import Raft
import Replicas
import Shards

/// Holds a read of a global index until the writes before it have reached the index. It sees only the writes of the read's
/// own shard.
final class FreshIndexReads: NodeService {
  private struct Held {
    let request: Request
    let to: ReplyTo
    let index: TableID
    /// The end of the table's feed when the read came.
    let mark: UInt64
  }

  private unowned let node: Node
  private var held: [Held] = []

  init(_ node: Node) { self.node = node }

  /// True if the request is answered from here.
  func holds(_ request: Request, to: ReplyTo, _ replica: Replica) -> Bool {
    guard case .range(let range) = request.operation, let shard = replica.shard,
      let table = shard.indexRows.table(ofGlobal: range.lower.table)
    else { return false }
    let read = Held(request: request, to: to, index: range.lower.table, mark: shard.feedEnd(of: table))
    guard mustWait(read, replica) else { return false }
    if held.count < node.configuration.operationsMax {
      held.append(read)
    } else {
      node.answer(to, .refused(.overloaded))
    }
    return true
  }

  func follow(_ output: ReplicaOutput, now: Instant) {
    guard !held.isEmpty else { return }
    for read in exchange(&held, with: []) {
      guard let replica = node.replica(GroupID(read.request.shard)), replica.isServing else {
        node.answer(read.to, .refused(.notLeader(leader: nil)))
        continue
      }
      if mustWait(read, replica) {
        held.append(read)
      } else if let answer = replica.submit(read.request, to: read.to, now: now) {
        node.answer(read.to, answer, term: replica.raft.term)
      }
    }
  }

  private func mustWait(_ read: Held, _ replica: Replica) -> Bool {
    guard let table = replica.shard?.indexRows.table(ofGlobal: read.index) else { return false }
    return node.indexes.arrived(from: table, in: replica.group) < read.mark
  }
}
