import Environment
import Messages
import Raft
import Replicas

/// Lets idle groups rest. One ``Beat`` for each pair of nodes replaces their heartbeats (docs/internals/rest.md).
final class RestService {
  /// The resting replicas that lead, or follow, those of one other node.
  final class Pair {
    let record: BeatRecord
    private let madeAt: Instant
    /// Some may have woken since the last beat.
    var replicas: [Replica] = []
    /// As the last beat had them.
    var groups: [UInt8] = []

    init(_ node: NodeID, now: Instant) {
      record = BeatRecord(node: node)
      madeAt = now
    }

    var contactAt: Instant { max(record.at, madeAt) }

    func wake(where isMeant: (Replica) -> Bool = { _ in true }) {
      for replica in replicas where replica.rests(on: record) && isMeant(replica) { replica.wake() }
    }
  }

  private unowned let node: Node
  private let process: UInt64
  /// A silence of this length wakes the replicas, well before any of their timers is due.
  private let patience: Span
  private var leading: [Pair] = []
  private var following: [Pair] = []
  private var beatDue = Instant.zero

  init(_ node: Node, process: UInt64) {
    self.node = node
    self.process = process
    patience = Span(nanoseconds: node.configuration.raft.electionTimeoutMin.nanoseconds / 3 * 2)
  }

  /// Comes before the ticks of the replicas.
  func tick(now: Instant) {
    endSilent(&leading, now: now)
    if watchesLeaders { endSilent(&following, now: now) }
    guard now >= beatDue, let delay = node.configuration.restDelay else { return }
    beatDue = now + node.configuration.raft.heartbeatInterval
    for pair in leading where pair.record.hasChanged { pair.replicas.removeAll { !$0.rests(on: pair.record) } }
    leading.removeAll { $0.replicas.isEmpty }
    restLeaders(after: delay, now: now)
    sendBeats(now: now)
  }

  func received(_ frame: [UInt8], from peer: NodeID, now: Instant) {
    guard let beat = try? Beat(frame) else { return }
    if let promise = beat.promise { answered(beat, promise, by: peer) } else { answer(beat, of: peer, now: now) }
  }

  private var watchesLeaders: Bool {
    #if GANTRY_PLANTS
      if Plants.planted == .restOutlastsSilence { return false }
    #endif
    return true
  }

  private func endSilent(_ pairs: inout [Pair], now: Instant) {
    for place in pairs.indices.reversed() where now.since(pairs[place].contactAt) > patience {
      pairs.remove(at: place).wake()
    }
  }

  private static func pair(with peer: NodeID, in pairs: inout [Pair], now: Instant) -> Pair {
    if let known = pairs.first(where: { $0.record.node == peer }) { return known }
    pairs.append(Pair(peer, now: now))
    return pairs[pairs.count - 1]
  }

  // MARK: Leaders

  private func restLeaders(after delay: Span, now: Instant) {
    for replica in node.active where replica.mayRest(after: delay, patience: patience, now: now) {
      let followers = replica.raft.membership.voters.filter { $0 != replica.raft.id }
      let pairs = followers.map { Self.pair(with: $0.node, in: &leading, now: now) }
      replica.rest(on: pairs.map(\.record), now: now)
      for pair in pairs {
        pair.replicas.append(replica)
        pair.record.hasChanged = true
      }
    }
  }

  private func sendBeats(now: Instant) {
    // Each resting leader was still the only one at the oldest contact: all its followers answered, or it had a lease later.
    let age = now.since(leading.reduce(now) { min($0, $1.contactAt) }).nanoseconds
    for pair in leading {
      if pair.record.hasChanged { pair.groups = Beat.encode(pair.replicas.map { ($0.group, $0.raft.last) }) }
      pair.record.hasChanged = false
      let asOf = Instant(nanoseconds: max(pair.record.followerClock.nanoseconds, age) - age)
      let beat = Beat(process: process, sentAt: now, followerClock: asOf, groups: pair.groups)
      node.effects.consensus.append((pair.record.node, beat.encode(), true))
    }
  }

  private func answered(_ answer: Beat, _ promise: Span, by peer: NodeID) {
    guard answer.process == process, let pair = leading.first(where: { $0.record.node == peer }),
      answer.sentAt >= pair.contactAt, let refused = try? answer.decodeGroups()
    else { return }
    // They wake first, so that the promise does not count for them.
    for (group, _) in refused { node.replica(group)?.wake() }
    pair.record.at = answer.sentAt
    pair.record.promise = promise
    pair.record.followerClock = answer.followerClock
  }

  // MARK: Followers

  private func answer(_ beat: Beat, of peer: NodeID, now: Instant) {
    let pair = Self.pair(with: peer, in: &following, now: now)
    var refused: [Beat.Group] = []
    if pair.record.hasChanged || pair.groups != beat.groups {
      guard let groups = try? beat.decodeGroups() else { return }
      refused = follow(groups, in: pair, now: now)
      pair.groups = beat.groups
      pair.record.hasChanged = !refused.isEmpty
    }
    pair.record.at = max(pair.record.at, now)
    pair.record.followerClock = beat.followerClock
    let answer = Beat(
      process: beat.process, sentAt: beat.sentAt, followerClock: now,
      promise: node.configuration.raft.electionTimeoutMin, groups: Beat.encode(refused))
    node.effects.consensus.append((peer, answer.encode(), true))
  }

  /// Lets the replicas of these groups rest, and wakes the pair's other ones. Returns the groups that cannot rest here.
  private func follow(_ groups: [Beat.Group], in pair: Pair, now: Instant) -> [Beat.Group] {
    var resting: [Replica] = []
    var refused: [Beat.Group] = []
    for (group, last) in groups {
      guard let replica = node.replica(group), replica.mayRest(under: pair.record.node, at: last, now: now) else {
        refused.append((group, last))
        continue
      }
      if !replica.rests(on: pair.record) { replica.rest(on: [pair.record], now: now) }
      resting.append(replica)
    }
    let kept = Set(resting.map(\.group))
    pair.wake { !kept.contains($0.group) }
    pair.replicas = resting
    return refused
  }
}

extension Node {
  /// How many of the node's replicas rest.
  public var replicasResting: Int { replicas.count { $0.isResting } }
}
