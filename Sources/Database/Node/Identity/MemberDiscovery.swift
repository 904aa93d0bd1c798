import Environment
import Messages

/// How a node without data finds out whether its cluster is new or it was wiped: it asks every other member.
///
/// It forms its groups only when every member has answered, and each was without a term at some time since this process
/// began. A promise that this node may have made before it lost its data went to a member whose term was synced first;
/// so that member, unless it was wiped too, says so now.
///
/// A member forms only after this one has answered its question, and only a node without data asks. So of a new cluster's
/// members each knows of all others that they were blank before the first term can begin, in whatever order they form.
struct MemberDiscovery {
  enum Verdict: Equatable {
    case wait
    /// The cluster is new: this node is one of its first members.
    case form
    /// The cluster exists already: this node lost its data.
    case rejoin
  }

  private struct Peer {
    var node: NodeID
    var hasAnswered = false
    /// Without a term at some time since this process began.
    var wasBlank = false
    /// Without a term when it was last heard.
    var isBlank: Bool = false
    var seenIncarnation: UInt64 = 0
    var askAt = Instant.zero
    /// When it last said that one of this node's groups has no leader; nil once it has answered.
    var objectedAt: Instant?
    /// When it last let this node join a cluster that has data; nil once it has said anything else.
    var agreedAt: Instant?
  }

  private var peers: [Peer]
  private var pastKnownAt: Instant?
  /// When a member first objected or abstained.
  private var doubtedSince: Instant?

  static let askInterval = Span.milliseconds(100)
  /// Once a member has reported a term, the node waits this long for the others. They may have seen a higher
  /// incarnation.
  static let patience = Span.milliseconds(500)
  /// If a member stays silent, the node waits this long for a second clock that agrees with its own.
  private static let timePatience: Span = .seconds(10)

  /// A member that has died must not object for ever.
  private static let objectionLife: Span = .seconds(2)
  /// Shorter, so that an agreement never outlasts an objection of the same time.
  private static let agreementLife: Span = .seconds(1)

  /// `peers` ascend.
  init(peers: [NodeID]) { self.peers = peers.map { Peer(node: $0) } }

  /// The highest of this node's incarnations that anybody has seen. If members saw it in different foundings, this is one
  /// that all of them accept.
  var seenIncarnation: UInt64 {
    let seen: [UInt64] = peers.map(\.seenIncarnation).filter { $0 > 0 }
    guard let highest: UInt64 = seen.max() else { return 0 }
    return seen.contains { Founding.differs($0, highest) } ? Founding.untold : highest
  }

  /// The members that have not answered yet.
  var silent: [NodeID] { peers.filter { !$0.hasAnswered }.map(\.node) }

  /// How many members have data, or have not said yet.
  var possibleHolders: Int { peers.count { !$0.isBlank } }

  /// Whether a member has shown that the cluster is not new. An objection or an abstention shows that too.
  var knowsOfPast: Bool { pastKnownAt != nil || doubtedSince != nil }

  /// Another node asked the same question: it has no data.
  mutating func asked(by node: NodeID) {
    guard let position = position(of: node) else { return }
    peers[position].wasBlank = true
    peers[position].isBlank = true
  }

  mutating func answered(by node: NodeID, hasTerm: Bool, seenIncarnation: UInt64, now: Instant) {
    guard let position = position(of: node) else { return }
    peers[position].hasAnswered = true
    peers[position].objectedAt = nil
    peers[position].agreedAt = hasTerm ? now : nil
    peers[position].seenIncarnation = max(peers[position].seenIncarnation, seenIncarnation)
    peers[position].isBlank = !hasTerm
    if !hasTerm { peers[position].wasBlank = true }
    if hasTerm, !peers[position].wasBlank || knowsOfPast, pastKnownAt == nil { pastKnownAt = now }
  }

  /// A member knows that one of this node's groups has no leader. Or the member waits for its own data.
  mutating func objected(by node: NodeID, hasData: Bool, now: Instant) {
    guard let position: Int = position(of: node) else { return }
    peers[position].objectedAt = now
    doubted(by: position, hasData: hasData, now: now)
  }

  /// A member has data, but cannot tell whether a group needs this node's data. Another member has to agree.
  mutating func abstained(_ node: NodeID, now: Instant) {
    guard let position: Int = position(of: node) else { return }
    (peers[position].objectedAt, peers[position].isBlank) = (nil, false)
    doubted(by: position, hasData: true, now: now)
  }

  private mutating func doubted(by position: Int, hasData: Bool, now: Instant) {
    peers[position].agreedAt = nil
    if hasData, peers[position].wasBlank, !knowsOfPast {
      // Its data is younger than this process, so the founding may still be under way.
      (peers[position].hasAnswered, peers[position].isBlank) = (true, false)
    } else {
      doubtedSince = doubtedSince ?? now
    }
  }

  func objectors(_ now: Instant) -> [NodeID] {
    peers.filter { peer in peer.objectedAt.map { now.since($0) < Self.objectionLife } ?? false }.map(\.node)
  }

  private func mayJoin(_ now: Instant) -> Bool {
    objectors(now).isEmpty && peers.contains { $0.agreedAt.map { now.since($0) < Self.agreementLife } ?? false }
  }

  /// Whether members have kept this node waiting for longer than an election.
  func isHeldBack(_ now: Instant) -> Bool {
    !mayJoin(now) && (doubtedSince ?? pastKnownAt).map { now.since($0) >= Self.objectionLife } ?? false
  }

  mutating func linkUp(_ node: NodeID) {
    guard let position = position(of: node) else { return }
    peers[position].askAt = .zero
  }

  /// Whom to ask now. In a cluster that exists, all are asked again: a blank member may get its data back, and one that
  /// agreed may object now.
  mutating func due(_ now: Instant) -> [NodeID] {
    var due: [NodeID] = []
    for position in peers.indices where peers[position].askAt <= now {
      let peer: Peer = peers[position]
      guard !peer.hasAnswered || peer.objectedAt != nil || knowsOfPast else { continue }
      peers[position].askAt = now + Self.askInterval
      due.append(peers[position].node)
    }
    return due
  }

  func verdict(_ now: Instant) -> Verdict {
    let haveAllAnswered = peers.allSatisfy { $0.hasAnswered }
    #if GANTRY_PLANTS
      if Plants.planted == .wipedNodeVotes, pastKnownAt != nil { return .form }
    #endif
    if haveAllAnswered, !knowsOfPast { return .form }
    guard let pastKnownAt, mayJoin(now) else { return .wait }
    return haveAllAnswered || now >= pastKnownAt + Self.patience ? .rejoin : .wait
  }

  func hasWaitedForTime(_ now: Instant) -> Bool { pastKnownAt.map { now.since($0) >= Self.timePatience } ?? false }

  private func position(of node: NodeID) -> Int? { peers.firstIndex { $0.node == node } }
}
