public import Environment

/// A driver may exchange the heartbeats of an idle group itself, together with those of other groups. Meanwhile it does not
/// call ``tick(_:)``. It reports the newest exchange before the next message or tick.
extension RaftGroup {
  /// Whether this voter's whole log is synced, committed and applied, and its members do not change.
  public var isSettled: Bool {
    log.applied == log.last.index && log.persisted == log.last.index && log.last.term == term && durableTerm == term
      && membership.isVoter(id) && !membership.isJoint && membership.learners.isEmpty && !hasReady
  }

  /// Whether this leader has nothing to send but heartbeats, and every follower has answered within `patience`.
  public func needsOnlyHeartbeats(patience: Span, now: Instant) -> Bool {
    isSettled && reads.isEmpty && holdsLease(at: now)
      && progress.allSatisfy { peer in
        peer.id == id
          || peer.state == .replicate && peer.match == log.commit && peer.toldCommit == log.commit
            && now.since(peer.confirmed.sentAt) <= patience
      }
  }

  /// This follower got a heartbeat of its leader at that time, and the driver gave the usual promise.
  public mutating func heardHeartbeat(at time: Instant) {
    guard role == .follower, leader != nil else { fatalError("A replica without a leader has rested.") }
    advance(time)
    promisedUntil = max(promisedUntil, time + promise)
    electionDue = max(electionDue, time + electionTimeout)
  }

  /// That follower answered a heartbeat of this term.
  public mutating func heartbeatAnswered(by follower: ReplicaID, sentAt: Instant, promise: Span) {
    guard let slot = slot(of: follower) else { return }
    advance(sentAt)
    progress[slot].promised(promise, since: Round(number: round.number, sentAt: sentAt))
    progress[slot].confirmed.sentAt = max(progress[slot].confirmed.sentAt, sentAt)
  }
}
