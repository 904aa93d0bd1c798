import Catalog
import Environment
import Messages

/// Makes members and replicas what the catalog says, on the leader of the metadata group. It tells every node, and asks the
/// leader of the group whose replica moves to change that group's members.
///
/// It keeps nothing that it cannot find out again: asking twice is harmless.
struct MemberMover {
  enum Work: Equatable {
    /// The node is told the members of that version.
    case assign(NodeID, version: UInt64)
    /// The leader of the group is told where its replicas are to be.
    case place(ShardID, version: UInt64)
  }

  private struct Told {
    var node: NodeID
    var version: UInt64
  }

  struct Question {
    var id: UInt64
    var work: Work
    var node: NodeID
    var until: Instant
  }

  /// The version of the members that each node has confirmed. A node may forget it when it restarts.
  private var told: [Told] = []
  private var questions: [Question] = []
  private var leader: NodeID?
  private var tries = 0
  /// The version of the members whose move has ended.
  private(set) var ended: UInt64?
  private var proposedAt: Instant?
  private var placeAt = Instant.zero
  private var numbers: RequestNumbers

  /// The longest wait for an answer before a request is repeated.
  private static let silenceMax = Span.milliseconds(400)
  /// How often a group's leader is asked whether the move is complete.
  private static let placeInterval = Span.milliseconds(40)
  private static let commandTimeout = Span.seconds(1)

  init(numbers: RequestNumbers) { self.numbers = numbers }

  /// The replica no longer leads the metadata group.
  mutating func reset() {
    told = []
    questions = []
    leader = nil
    ended = nil
    proposedAt = nil
  }

  var isIdle: Bool { told.isEmpty && questions.isEmpty }

  mutating func linkUp(_ node: NodeID) {
    told.removeAll { $0.node == node }
    questions.removeAll { if case .assign(node, _) = $0.work { true } else { false } }
  }

  /// What to ask now.
  ///
  /// - Parameter known: who leads the group whose replica moves, as far as this node knows.
  mutating func next(
    _ members: ClusterMembers, leaderOf known: (ShardID) -> NodeID?, now: Instant
  ) -> [Question] {
    dropUnanswered(now)
    told.removeAll { told in members.member(told.node) == nil }
    var asked: [Question] = []
    for member in members.members where !knows(member.node, members.version) {
      let work = Work.assign(member.node, version: members.version)
      if questions.contains(where: { $0.work == work }) { continue }
      asked.append(ask(member.node, work, now))
    }
    if let move = members.move, ended != members.version, placeAt <= now {
      let work = Work.place(move.shard, version: members.version)
      if !questions.contains(where: { $0.work == work }) {
        asked.append(ask(target(of: move.shard, members, known(move.shard)), work, now))
      }
    }
    return asked
  }

  /// Whether the end of the move is to be put into the catalog now.
  mutating func takesEnd(of members: ClusterMembers, now: Instant) -> Bool {
    guard members.move != nil, ended == members.version else { return false }
    if let proposedAt, now.since(proposedAt) < Self.commandTimeout { return false }
    proposedAt = now
    return true
  }

  mutating func answered(_ id: UInt64, _ answer: Answer, by node: NodeID, now: Instant) {
    guard let position = questions.firstIndex(where: { $0.id == id }) else { return }
    // A node that cannot be reached is not asked again before an answer would have been due.
    if answer == .refused(.outcomeUnknown), case .assign = questions[position].work { return }
    let work = questions.remove(at: position).work
    switch work {
    case .assign(let node, let version):
      guard answer == .done else { return }
      told.removeAll { $0.node == node }
      told.append(Told(node: node, version: version))
    case .place(_, let version):
      placeAt = now + Self.placeInterval
      switch answer {
      case .done:
        ended = version
        leader = nil
        proposedAt = nil
      case .notYet: leader = node
      case .refused(.notLeader(let hint)):
        leader = hint == node ? nil : hint
        if hint != nil, hint != node { placeAt = now }
      default: leader = nil
      }
    }
  }

  /// A node that did not answer may be dead, so it no longer counts as the group's leader.
  private mutating func dropUnanswered(_ now: Instant) {
    for question in questions where question.until <= now {
      if case .place = question.work { leader = nil }
    }
    questions.removeAll { $0.until <= now }
  }

  private func knows(_ node: NodeID, _ version: UInt64) -> Bool {
    told.contains { $0.node == node && $0.version >= version }
  }

  private mutating func ask(_ node: NodeID, _ work: Work, _ now: Instant) -> Question {
    let id = numbers.take()
    let question = Question(id: id, work: work, node: node, until: now + Self.silenceMax.uneven(id))
    questions.append(question)
    return question
  }

  /// The leader that this node's own replica knows, else the one that an answer named, else the group's nodes in turn.
  /// They include the new node: once a group's only replica has moved, no other node knows its leader.
  private mutating func target(of shard: ShardID, _ members: ClusterMembers, _ known: NodeID?) -> NodeID {
    if let known { return known }
    if let leader { return leader }
    let nodes: [NodeID] = members.holders(of: shard)
    tries += 1
    return nodes.isEmpty ? members.nodeMax : nodes[tries % nodes.count]
  }
}
