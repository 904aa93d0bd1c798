import Catalog
import Environment
import Messages
import Raft
import Replicas
import Shards

/// Finds out which feeds the ancestors of a led shard still send (TRAPS 51). This node's own replica of an ancestor
/// usually knows. The other replicas are asked in turn, because it may be missing or behind.
final class AncestorFeeds: NodeService {
  private struct Ancestor {
    /// Nil until a replica has told.
    var unsent: Set<OutgoingFeed>?
    /// The newest questions. A late answer still counts.
    var requests: [UInt64] = []
    var askAt = Instant.zero
    var turn = 0

    mutating func learn(_ feeds: [OutgoingFeed]?) {
      if let feeds { unsent = unsent?.intersection(feeds) ?? Set(feeds) }
    }
  }

  private unowned let node: Node
  private var ancestors: [ShardID: Ancestor] = [:]
  /// The shards that were looked at since the last tick.
  private var refreshed: Set<GroupID> = []
  private var numbers: RequestNumbers

  /// The pause between two questions grows by a step each time.
  private static let pauseMs = (step: 20, max: 500)
  private static let requestsMax = 16

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    numbers = RequestNumbers(of: .ancestors, from: firstRequest)
  }

  func tick(now: Instant) {
    if !refreshed.isEmpty { refreshed = [] }
  }

  /// Brings ``ShardMachine/unsentByAncestors`` up to date. A reader of feeds calls it for each shard that it works on.
  func refresh(_ replica: Replica, now: Instant) {
    guard let shard = replica.shard, shard.awaitsAncestors, refreshed.insert(replica.group).inserted,
      let splits = node.membership.current?.splits, let origin = splits.origin(of: replica.group.shard)
    else { return }
    replica.keepActive()
    let lineage = sequence(first: origin) { splits.origin(of: $0.parent) }
    let known = lineage.filter { $0.phase != .retired }.map { unsent(by: $0.parent, now: now) }
    if !known.contains(nil) { shard.unsentByAncestors = Set(known.flatMap { $0 ?? [] }) }
  }

  private func unsent(by shard: ShardID, now: Instant) -> Set<OutgoingFeed>? {
    var ancestor = ancestors[shard] ?? Ancestor()
    ancestor.learn(ownAnswer(of: shard))
    if ancestor.unsent?.isEmpty != true, now >= ancestor.askAt { ask(shard, &ancestor, now: now) }
    ancestors[shard] = ancestor
    return ancestor.unsent
  }

  private func ask(_ shard: ShardID, _ ancestor: inout Ancestor, now: Instant) {
    ancestor.turn += 1
    ancestor.askAt = now + .milliseconds(UInt64(min(ancestor.turn * Self.pauseMs.step, Self.pauseMs.max)))
    let others = node.requests.holders(of: shard).filter { $0 != node.configuration.node }
    guard !others.isEmpty else { return }
    let request = Request(id: numbers.take(), shard: shard, operation: .feature(AskUnsentFeeds()))
    ancestor.requests = ancestor.requests.suffix(Self.requestsMax - 1) + [request.id]
    node.requests.send(request, to: others[ancestor.turn % others.count])
  }

  private func ownAnswer(of shard: ShardID) -> [OutgoingFeed]? {
    node.replica(GroupID(shard))?.shard.flatMap { $0.damage == nil ? $0.unsentFeeds : nil }
  }

  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    guard case .feature(let feature) = request.operation, feature is AskUnsentFeeds else { return false }
    node.answer(to, ownAnswer(of: request.shard).map(AskUnsentFeeds.answer) ?? .notYet)
    return true
  }

  let asker: RequestNumbers.Asker? = .ancestors

  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    guard let shard = ancestors.first(where: { $0.value.requests.contains(response.id) })?.key else { return }
    ancestors[shard]?.learn(AskUnsentFeeds.feeds(in: response.answer))
  }
}
