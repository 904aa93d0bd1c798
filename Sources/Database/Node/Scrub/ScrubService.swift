import Environment
import Messages
import Raft
import Replicas
import Shards

/// Compares replicas (``Scrubber``). A leader orders sums and compares them. Every member computes its sum, and gives
/// up its replica if that differs from the majority.
final class ScrubService: NodeService {
  private unowned let node: Node
  private var scrubber = Scrubber()
  /// The entry of the newest range that each replica has summed.
  private(set) var summed: [GroupID: LogIndex] = [:]
  /// The groups with a sum under way.
  private var summing: Set<GroupID> = []
  /// Replicas that were given up because they differed from most.
  private(set) var replicasDiffered = 0

  init(_ node: Node) { self.node = node }

  func left(_ replica: Replica, now: Instant) { summed[replica.group] = nil }

  func tick(now: Instant) {
    let own = node.configuration.node
    if let group = scrubber.compared { node.replica(group)?.keepActive() }
    guard let pace = node.configuration.scrub,
      let step = scrubber.tick(node.active, pace, node: own, now: now, propose: { $0.propose($1) })
    else { return }
    switch step.verdict {
    case .undecided:
      node.notice(
        step.group, "Its replicas differ, and no majority of them says what is right: they are left as they are.")
    case .differ(let nodes):
      for other in nodes where other != own { tell(.differs(index: step.index), of: step.group, to: other) }
      if nodes.contains(own) { giveUp(step.group, at: step.index, now: now) }
    }
  }

  private func tell(_ operation: Operation, of group: GroupID, to other: NodeID) {
    node.requests.send(Request(id: RequestNumbers.unheard, shard: group.shard, operation: operation), to: other)
  }

  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    let group = GroupID(request.shard)
    switch request.operation {
    case .rangeSummed(let index, let sum, let other):
      scrubber.reported(group, index, sum, by: other)
      node.answer(to, .done)
    // The leader found this node's replica to differ at that entry.
    case .differs(let index):
      node.answer(to, .done)
      if node.replica(group)?.raft.isLeader == false { giveUp(group, at: index, now: now) }
    default: return false
    }
    return true
  }

  /// Acts only on a verdict about the replica's newest sum. A late verdict may concern its predecessor.
  private func giveUp(_ group: GroupID, at index: LogIndex, now: Instant) {
    guard let newest = summed[group], newest == index, node.replica(group) != nil else { return }
    replicasDiffered += 1
    summed[group] = nil
    node.losses.lose(
      group, "Its rows differ from those of the other replicas: its disk silently lost or changed data.", now: now)
  }

  func follow(_ output: ReplicaOutput, now: Instant) {
    for (group, index, job) in output.rangeSums {
      // One sum at a time for each replica. A replica that does not keep up is not judged.
      guard summing.insert(group).inserted else {
        job.close()
        continue
      }
      node.run(on: .background, storeOf: group, job.run) { [unowned self] error, now in
        summing.remove(group)
        ended(group, index, job, error, now: now)
      }
    }
  }

  private func ended(_ group: GroupID, _ index: LogIndex, _ job: RangeSumJob, _ error: (any Error)?, now: Instant) {
    job.close()
    node.losses.lose(group, ifDamagedBy: error, now: now)
    guard error == nil, let sum = job.result, let replica = node.replica(group) else { return }
    summed[group] = index
    let own = node.configuration.node
    if replica.raft.isLeader {
      scrubber.found(group, index, sum, by: own)
    } else if let leader = replica.leader {
      tell(.rangeSummed(index: index, sum: sum.sum, by: own), of: group, to: leader)
    }
  }

  /// Rounds through a shard's rows that this node's leaders ended, ranges that they compared, and those that differed.
  var totals: (rounds: UInt64, ranges: UInt64, differences: UInt64) {
    (scrubber.roundsEnded, scrubber.rangesCompared, scrubber.differences)
  }
}

extension Node {
  /// Replicas that were given up because they differed from most, since the node started.
  public var replicasDiffered: Int { scrub.replicasDiffered }

  /// Rounds through a shard's rows that this node's leaders ended, ranges that they compared, and those that differed.
  public var scrubbed: (rounds: UInt64, ranges: UInt64, differences: UInt64) { scrub.totals }
}
