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
    let aheadSince: Instant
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
    guard let time = node.clocks.agreedTime(now: now) else { return }
    func isAhead(_ replica: Replica) -> Bool { replica.timeMs > time.latestMs + Self.aheadMsMax }
    led.keep(on: node, where: isAhead)
    for replica in node.replicas where isAhead(replica) && replica.shard != nil && replica.isServing {
      let place = led.place(of: replica, new: Led(aheadSince: now))
      guard now.since(led[place].aheadSince) >= Self.patience, replica.raft.applied >= led[place].proposed,
        replica.propose(.setTime(time.latestMs))
      else { continue }
      led[place].proposed = replica.raft.last.index
    }
  }
}
