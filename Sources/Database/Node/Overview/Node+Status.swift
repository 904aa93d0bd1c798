import Bytes
public import Catalog
import Environment
import Journal
public import Messages
import Raft
import Replicas
import Shards
import Store

extension Node {
  /// Whether the node has an identity and its replicas, and each of them knows a leader.
  public var isReady: Bool {
    guard identity.exists, active.allSatisfy({ $0.leader != nil || members?.isSplitting($0.group.shard) == true })
    else { return false }
    if replicas.isEmpty { return holdsNothingByRight }
    // A full disk has no room for a successor. The node serves what it has, so that its cluster can start.
    return isDiskFull || losses.lost.allSatisfy { $0.isLeaving || $0.isComing }
  }

  /// A node that was added later learns its replicas from the list of members.
  private var holdsNothingByRight: Bool {
    if let members { return members.groups(on: configuration.node).isEmpty }
    return configuration.founders.contains(configuration.node) && configuration.placedGroups.isEmpty
  }

  /// The catalog as this node's replica of the metadata group has applied it; nil if it has none.
  public var catalog: Catalog? { replica(.metadata)?.catalog?.catalog }

  public func leads(_ shard: ShardID) -> Bool {
    replicas.contains { $0.group.shard == shard && $0.leadsShard }
  }

  /// Shards that this node leads.
  public var ledShards: [ShardID] {
    replicas.filter(\.leadsShard).map(\.group.shard)
  }

  /// As of the end of the last turn.
  public var status: [ReplicaStatus] { status(now: time) }

  func status(now: Instant) -> [ReplicaStatus] {
    let present = replicas.map { replica in
      let staleness = replica.staleness(now: now)
      let weakness = replica.weakness(staleness)
      let checksum = checksums[replica.group]
      return ReplicaStatus(
        shard: replica.group.shard, range: replica.shard?.range, role: replica.raft.role,
        isLearner: !replica.raft.membership.isVoter(replica.raft.id),
        isInJointConsensus: replica.raft.membership.isJoint, leader: replica.leader,
        term: replica.raft.term, commitIndex: replica.raft.commit, appliedIndex: replica.store.applied.index,
        logIndex: replica.raft.last.index, isHealthy: weakness == nil, reason: weakness,
        stalenessMs: staleness.map { $0.nanoseconds / 1_000_000 },
        followerReads: activity.followerReadsBefore(replica.group) + replica.followerReads,
        checksum: checksum?.sum,
        checksumIndex: checksum?.index, digests: checksum?.digests ?? [],
        isSumming: checksums.running.contains(replica.group))
    }
    let absent = absences.map { shard, reason in
      ReplicaStatus(
        shard: shard, range: nil, role: .follower, isLearner: false, isInJointConsensus: false, leader: nil, term: 0,
        commitIndex: 0, appliedIndex: 0, logIndex: 0, isHealthy: false, reason: reason, stalenessMs: nil,
        followerReads: activity.followerReadsBefore(GroupID(shard)), checksum: nil, checksumIndex: nil)
    }
    return (present + absent).filter { members?.isUnborn($0.shard) != true }.ordered { $0.shard < $1.shard }
  }

  /// Groups in which the node takes no part, with the reason and what it waits for.
  public var absences: [(shard: ShardID, reason: String)] {
    guard let waiting = identity.waitingFor else {
      return remaining.map { ($0.group.shard, "\($0.reason) Now \($0.state).") }
    }
    return configuration.placedGroups.map { ($0.group.shard, waiting) }
  }

  /// Groups whose replica on this node is lost and has no successor yet, with the reason.
  public var damage: [(shard: ShardID, reason: String)] {
    remaining.filter { !$0.isComing }.map { ($0.group.shard, $0.reason) }
  }

  private var remaining: [LostReplica] { losses.lost.filter { !$0.isLeaving } }

  /// The bytes that a shard keeps for streams; 0 unless this node leads it.
  public func streamBytes(of shard: ShardID) -> UInt64 { streams.bytes(of: GroupID(shard)) }

  /// Rows that the node's loop scanned since its replicas were opened, and how many of them were for reads of clients.
  /// They explain long turns.
  public var rowsScanned: (all: UInt64, examined: UInt64) {
    replicas.reduce((0, 0)) { ($0.0 &+ $1.store.rowsScanned, $0.1 &+ ($1.shard?.itemsExamined ?? 0)) }
  }

  /// Operations that wait for an answer, over all replicas.
  public var operationsWaiting: Int { replicas.reduce(requestsWaiting) { $0 + $1.waitingCount } }

  /// Bytes of the log's segments that are needed.
  public var journalBytes: Int { journal.bytesInUse }

  /// Memory of what is applied and not yet flushed.
  public var overlayBytes: Int { active.reduce(0) { $0 + $1.store.overlayBytes } }
}

extension Replica {
  fileprivate var leadsShard: Bool { shard != nil && isServing }

  /// Why the replica is not healthy; nil if it is a voter and has everything that was committed until a moment ago.
  fileprivate func weakness(_ staleness: Span?) -> String? {
    if isSwitching { return "Its rows are being replaced by newer ones of its group." }
    if !raft.membership.isVoter(raft.id) { return "Its group's leader is bringing it up to date." }
    guard let staleness else { return "No leader has confirmed yet that it is up to date." }
    guard staleness > Self.stalenessMax else { return nil }
    let seconds = staleness.nanoseconds / 1_000_000_000
    return raft.isLeader
      ? "It leads, and has not reached a majority of its group for \(seconds) s."
      : "It may lack writes that its group committed in the last \(seconds) s."
  }
}
