import Catalog
public import Environment
import Messages
import Raft
import Replicas
import Shards
import Store

/// When a shard splits by itself. A limit of 0 is off.
public struct SplitPolicy: Sendable {
  let bytes: Int
  let requestsPerSecond: UInt64
  /// How long the load must last.
  let duration: Span
  let shardsMax: Int

  public init(bytes: Int, requestsPerSecond: UInt64, duration: Span, shardsMax: Int) {
    (self.bytes, self.requestsPerSecond, self.duration, self.shardsMax) = (
      bytes, requestsPerSecond, duration, shardsMax
    )
  }

  /// One huge partition stays whole, however often its shard splits. So a shard that is far narrower than others is left alone.
  func isWideEnough(_ hashes: ClosedRange<UInt64>) -> Bool {
    hashes.upperBound - hashes.lowerBound >= UInt64.max / UInt64(2 * shardsMax)
  }
}

/// Asks the metadata group to split the led shards that are too large or too busy.
final class AutomaticSplits: NodeService {
  private struct Watch {
    var busySince: Instant?
    var askAt = Instant.zero
    var question: (id: UInt64, reason: String)?
  }

  private unowned let node: Node
  private var watches: [GroupID: Watch] = [:]
  private var lookAt = Instant.zero
  private var numbers: RequestNumbers

  private static let interval = Span.seconds(1)
  /// After a split that was refused or given up.
  private static let retryDelay = Span.seconds(60)

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    numbers = RequestNumbers(of: .automaticSplits, from: firstRequest)
  }

  func tick(now: Instant) {
    guard let policy = node.configuration.automaticSplits, now >= lookAt else { return }
    lookAt = now + Self.interval
    let before = exchange(&watches, with: [:])
    let planned = node.members?.plannedShards ?? node.configuration.shards
    guard planned < policy.shardsMax, !node.isDiskFull else { return }
    // The budget of files refuses a total that does not fit. Only the next split has to.
    let total = node.configuration.fileBudget == nil ? policy.shardsMax : planned + 1
    let parents = node.members?.splitsUnderWay.map(\.parent) ?? []
    for replica in node.replicas where replica.isServing && replica.shard?.range.map(policy.isWideEnough) == true {
      var watch = before[replica.group] ?? Watch()
      if parents.contains(replica.group.shard) { watch.askAt = now + Self.retryDelay }
      if let reason = reason(toSplit: replica, &watch, policy, now), now >= watch.askAt {
        watch.question = (ask(.splitWithin(replica.group.shard, shardsMax: total), now), reason)
      }
      watches[replica.group] = watch
    }
  }

  private func reason(toSplit replica: Replica, _ watch: inout Watch, _ policy: SplitPolicy, _ now: Instant) -> String?
  {
    let rate = node.activity.keys.spreadRate(of: replica.group.shard)
    watch.busySince = policy.requestsPerSecond > 0 && rate > policy.requestsPerSecond ? watch.busySince ?? now : nil
    if policy.bytes > 0, replica.store.dataBytes > policy.bytes { return "holds \(replica.store.dataBytes) bytes" }
    guard let since = watch.busySince, now.since(since) >= policy.duration else { return nil }
    return "gets about \(rate) requests a second"
  }

  private func ask(_ change: MemberRequest, _ now: Instant) -> UInt64 {
    let request = Request(id: numbers.take(), shard: .metadata, operation: .changeMembers(change.encode()))
    node.requests.askLeader(request, now: now)
    return request.id
  }

  let asker: RequestNumbers.Asker? = .automaticSplits

  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    _ = node.requests.learn(response.answer, of: .metadata, by: peer.node, now: now)
    guard let (group, watch) = watches.first(where: { $0.value.question?.id == response.id }),
      let reason = watch.question?.reason
    else { return }
    switch response.answer {
    case .catalogOutcome(CatalogOutcome.done.encode()): node.notice(group, "It splits, because it \(reason).")
    case .refused(.failed(let text)): node.notice(group, "It \(reason), but cannot split: \(text).")
    default: return
    }
    watches[group]?.askAt = now + Self.retryDelay
  }
}
