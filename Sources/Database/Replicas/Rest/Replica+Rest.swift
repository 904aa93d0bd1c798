public import Environment
public import Messages
public import Raft

/// The newest ``Beat`` between this node and another, in one direction. The resting replicas share it, so a beat visits
/// none of them.
public final class BeatRecord {
  public let node: NodeID
  /// For leaders: when the newest answered beat left. For followers: when the newest beat came.
  public var at = Instant.zero
  /// What the newest answer or beat said.
  public var promise = Span.zero
  public var followerClock = Instant.zero
  /// The replicas that share it are no longer those of the last beat.
  public var hasChanged = true

  public init(node: NodeID) { self.node = node }
}

/// A resting replica has no timers and exchanges no heartbeats of its own. It still answers reads.
extension Replica {
  struct Rest {
    /// What stands for its heartbeats; nil unless it rests.
    var beats: [BeatRecord]?
    /// Of the latest rest, also after its end.
    var beganAt = Instant.zero
  }

  public var isResting: Bool { rest.beats != nil }

  public func rests(on record: BeatRecord) -> Bool { rest.beats?.contains { $0 === record } == true }

  /// Whether this leader is idle. It tries to rest at most once in `delay`.
  public func mayRest(after delay: Span, patience: Span, now: Instant) -> Bool {
    !isResting && now.since(max(lastAppliedAt, rest.beganAt)) >= delay && isServing
      && wantedPlacement.map { isPlaced(on: $0.nodes) } != false
      && raft.needsOnlyHeartbeats(patience: patience, now: now)
  }

  /// Whether this replica follows that node, and has applied its whole log. It must be healthy too, because its own
  /// heartbeats make it so sooner than beats do.
  public func mayRest(under leader: NodeID, at last: LogPosition, now: Instant) -> Bool {
    if !isResting {
      guard let age = freshness.staleness(now: now), age <= Freshness.stalenessMax else { return false }
    }
    return !isSwitching && raft.role == .follower && self.leader == leader && raft.last == last && raft.isSettled
  }

  /// Every beat of these records must stand for this replica, from `now` until it wakes.
  public func rest(on records: [BeatRecord], now: Instant) {
    rest = Rest(beats: records, beganAt: now)
    retainedThrough = max(retainedThrough, raft.last.index)
  }

  /// The replica goes on as if each beat had been a heartbeat of its own.
  public func wake() {
    guard let records = rest.beats else { return }
    rest.beats = nil
    keepActive()
    for record in records { record.hasChanged = true }
    take(records)
  }

  /// Brings lease, promise, timers and freshness up to date.
  func takeBeats() {
    if let beats = rest.beats { take(beats) }
  }

  private func take(_ records: [BeatRecord]) {
    for record in records where record.at >= rest.beganAt {
      if !raft.isLeader {
        raft.heardHeartbeat(at: record.at)
        freshness.told(raft.applied, asOf: record.followerClock, applied: raft.applied, now: record.at)
      } else if let follower = raft.membership.voters.first(where: { $0.node == record.node }) {
        raft.heartbeatAnswered(by: follower, sentAt: record.at, promise: record.promise)
      }
    }
  }
}
