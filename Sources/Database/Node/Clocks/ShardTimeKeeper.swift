import Environment
import Raft
import Replicas
import Shards

/// Sets back the logical time of a shard that is far ahead of every clock.
///
/// An earlier release took any issue time that a coordinator's clock gave. Such a time would stay until the true time has
/// reached it, and every record written until then would have it.
final class ShardTimeKeeper: NodeService {
  private struct Led {
    var aheadSince: Instant?
    /// The entry that sets the time.
    var proposed: LogIndex = 0
  }

  private unowned let node: Node
  private var led = LedShards<Led>()
  private var lookedAt = Instant.zero

  private static let interval = Span.seconds(1)
  private static let aheadMsMax: UInt64 = 60_000
  /// After this long, a change that a correct clock stamped earlier is too old to be mistaken for a new one.
  private static let patience = Span.seconds(60)

  init(_ node: Node) { self.node = node }

  func tick(now: Instant) {
    guard now.since(lookedAt) >= Self.interval else { return }
    lookedAt = now
    led.keep(node.replicas) { $0.shard != nil }
    guard let time = node.clocks.agreedTime(now: now) else { return }
    for replica in node.replicas where replica.shard != nil && replica.isServing {
      let place = led.place(of: replica, new: Led())
      guard replica.timeMs > time.latestMs + Self.aheadMsMax else {
        led[place].aheadSince = nil
        continue
      }
      let since = led[place].aheadSince ?? now
      led[place].aheadSince = since
      guard now.since(since) >= Self.patience, replica.raft.applied >= led[place].proposed,
        replica.propose(.setTime(time.latestMs))
      else { continue }
      led[place].proposed = replica.raft.last.index
    }
  }
}
