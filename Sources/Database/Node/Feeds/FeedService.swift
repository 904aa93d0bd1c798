import Environment
import Replicas

/// Runs the readers of the feeds in the shards that this node leads: global indexes and other regions.
///
/// The shard's state has a cursor for each reader, so that the next leader goes on where this one ends. To add a reader, write
/// a ``FeedReader`` with a ``FeedSender`` for each table, and name it in ``Node/feeds``.
final class FeedService: NodeService {
  private let readers: [any FeedReader]
  /// The readers may have something to do: an entry was applied, an answer came, or time went on.
  private var hasNews = true
  private var hasLooked = false
  private var hasProposed = false

  init(_ readers: [any FeedReader]) { self.readers = readers }

  func tick(now: Instant) { hasNews = true }

  /// An answer came to one of the readers.
  func answered() { hasNews = true }

  func follow(_ output: ReplicaOutput, now: Instant) {
    hasLooked = hasNews || output.hasApplied
    hasNews = false
    hasProposed = false
    guard hasLooked else { return }
    for reader in readers where reader.carry(now: now) { hasProposed = true }
  }

  /// Whether the readers need another turn soon. Call it at the end of every turn: it also makes them run in the next.
  func wantTurn() -> Bool {
    guard hasProposed || ((hasLooked || hasNews) && readers.contains { $0.hasMore }) else { return false }
    hasNews = true
    return true
  }
}

/// Delivers the changes in the feeds of led shards to one kind of destination.
protocol FeedReader: AnyObject {
  /// Reads and sends what is new. True if that left something for the replicas to do in another turn.
  func carry(now: Instant) -> Bool

  /// Whether another turn would carry more.
  var hasMore: Bool { get }
}
