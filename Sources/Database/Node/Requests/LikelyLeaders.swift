import Environment
import Messages

/// Which node to ask for a shard of which this node has no replica: the leader that an earlier answer named, else the
/// shard's nodes in turn.
///
/// A leader is believed only until a request to it stays without an answer. It may have died, and then nobody at its
/// address will ever name its successor.
struct LikelyLeaders {
  private var leaders: [ShardID: NodeID] = [:]
  /// How many nodes were asked in turn. Counted by shard: with one count for all, requests for several shards could take
  /// turns in such a way that one of them always meets the same dead node.
  private var turns: [ShardID: Int] = [:]
  /// How many of those were asked since the shard's leader last answered.
  private var guesses: [ShardID: Int] = [:]
  /// Nodes that left a request without an answer, and have answered none since.
  private var silentSince: [NodeID: Instant] = [:]

  /// For this long, a silent node is asked only if no other is left or an answer names it.
  private static let avoidedFor = Span.seconds(5)
  /// After this many guesses, the holders that still answer may hold the shard no longer.
  private static let guessesMax: Int = 12

  /// Nil if there is nobody to ask.
  ///
  /// - Parameters:
  ///   - holders: the nodes that are thought to have a replica of the shard.
  ///   - nodes: all that are known. They are asked too if no holder answers, because the shard may have moved.
  mutating func target(of shard: ShardID, among holders: [NodeID], or nodes: [NodeID], now: Instant) -> NodeID? {
    if let leader = leaders[shard] { return leader }
    guesses[shard, default: 0] += 1
    var choice = guesses[shard, default: 0] > Self.guessesMax ? [] : holders.filter { !isAvoided($0, now) }
    if choice.isEmpty { choice = nodes.filter { !isAvoided($0, now) } }
    if choice.isEmpty { choice = nodes.isEmpty ? holders : nodes }
    guard !choice.isEmpty else { return nil }
    let turn = turns[shard, default: 0]
    turns[shard] = turn + 1
    return choice[turn % choice.count]
  }

  func knowsLeader(of shard: ShardID) -> Bool { leaders[shard] != nil }

  private func isAvoided(_ node: NodeID, _ now: Instant) -> Bool {
    silentSince[node].map { now.since($0) < Self.avoidedFor } ?? false
  }

  /// Takes what an answer tells of the shard's leader. True if it names a leader that was not known: that one can be
  /// asked at once.
  mutating func learn(_ answer: Answer, of shard: ShardID, by node: NodeID, now: Instant) -> Bool {
    if answer == .refused(.outcomeUnknown) {
      doubt(node, of: shard, now: now)
      return false
    }
    silentSince[node] = nil
    switch answer {
    case .refused(.notLeader(let leader)):
      let named = leader == node ? nil : leader
      defer { leaders[shard] = named }
      return named != nil && leaders[shard] != named
    // A follower may say this too.
    case .refused(.overloaded), .refused(.failed): break
    default: (leaders[shard], guesses[shard]) = (node, nil)
    }
    return false
  }

  /// The node did not answer in time, or could not be reached.
  mutating func doubt(_ node: NodeID, of shard: ShardID, now: Instant) {
    silentSince[node] = now
    if leaders[shard] == node { leaders[shard] = nil }
  }

  /// Forgets the nodes that are no members any more.
  mutating func keep(_ nodes: [NodeID]) {
    leaders = leaders.filter { nodes.contains($0.value) }
    silentSince = silentSince.filter { nodes.contains($0.key) }
  }
}
