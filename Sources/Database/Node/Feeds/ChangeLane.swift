import DequeModule
import Environment
import Messages

/// A change on its way to another shard.
protocol LaneEntry {
  /// Its place in the feed.
  var sequence: UInt64 { get }
  /// Its size in a batch.
  var bytes: Int { get }
}

/// Changes that wait on their way from one shard to another: in the order of the feed, with one batch under way at a time.
struct LaneQueue<Entry: LaneEntry> {
  /// The newest change that the other shard is known to have applied.
  private(set) var applied: UInt64
  /// The changes above ``applied``, ascending, including those of the batch under way.
  private(set) var entries = Deque<Entry>()
  private(set) var bytes = 0
  private var flight: (request: UInt64, sentAt: Instant)?
  private var silences: UInt64 = 0
  private var retryAt = Instant.zero
  /// Requests in a row that had no effect.
  private var failures: UInt64 = 0
  /// How many times the pause after a failure may double.
  private static var doublingsMax: UInt64 { 3 }

  init(applied: UInt64) { self.applied = applied }

  /// Ignores a change that the other shard has applied already.
  mutating func add(_ entry: Entry) {
    guard entry.sequence > applied else { return }
    bytes += entry.bytes
    entries.append(entry)
  }

  /// Gives up a batch that had no answer for `timeout` (sometimes for half of it). True if it gave one up.
  mutating func giveUp(after timeout: Span, now: Instant) -> Bool {
    guard let flight, now.since(flight.sentAt) >= timeout.uneven(silences) else { return false }
    self.flight = nil
    silences += 1
    return true
  }

  /// Whether a batch may leave now.
  func isFree(now: Instant) -> Bool { flight == nil && retryAt <= now }

  fileprivate mutating func sent(_ request: UInt64, now: Instant) { flight = (request, now) }

  fileprivate func isUnderWay(_ request: UInt64) -> Bool { flight?.request == request }

  fileprivate mutating func answered(through: UInt64) -> Int {
    flight = nil
    failures = 0
    applied = max(applied, through)
    var count = 0
    while let first = entries.first, first.sequence <= applied {
      bytes -= first.bytes
      entries.removeFirst()
      count += 1
    }
    return count
  }

  /// - Parameter pause: nil: another node was named, and is asked at once.
  fileprivate mutating func failed(pause: Span?, now: Instant) {
    flight = nil
    retryAt = now
    guard let pause else { return }
    retryAt = now + Span(nanoseconds: pause.nanoseconds << min(failures, Self.doublingsMax))
    failures += 1
  }
}

/// The queue of one reader's changes for one destination shard.
protocol ChangeLane {
  associatedtype Waiting: LaneEntry
  /// Tells the lanes of a sender apart.
  associatedtype Address: Comparable
  var address: Address { get }
  var shard: ShardID { get }
  var queue: LaneQueue<Waiting> { get set }
  /// Bound of what a sender reads ahead for all its lanes.
  static var waitingBytesMax: Int { get }
  /// The first pause after a request that had no effect. It doubles a few times while that goes on.
  static var retryDelay: Span { get }
}

extension ChangeLane {
  /// The newest change that the other shard is known to have applied.
  var applied: UInt64 { queue.applied }

  var count: Int { queue.entries.count }

  var bytes: Int { queue.bytes }

  /// The oldest change that is not known to be applied.
  var oldest: Waiting? { queue.entries.first }

  mutating func sent(_ request: UInt64, now: Instant) { queue.sent(request, now: now) }

  func isUnderWay(_ request: UInt64) -> Bool { queue.isUnderWay(request) }

  /// Records that the other shard has applied everything up to `through`. Returns how many changes this confirms.
  mutating func answered(through: UInt64) -> Int { queue.answered(through: through) }

  /// The request was refused, or its outcome is unknown.
  ///
  /// - Parameter isHurried: another node was named that may lead the shard: it is asked at once.
  mutating func failed(isHurried: Bool, now: Instant) {
    queue.failed(pause: isHurried ? nil : Self.retryDelay, now: now)
  }
}
