import Environment

/// Makes a busy node send fewer and larger index batches. Each batch is an entry of a log, and costs more than a change.
///
/// Batches leave without delay while there are fewer than 2,000 a second. Above that rate the led shards take turns, and
/// each has one within about 50 ms.
struct IndexPace {
  /// When the batches so far would all have left at the steady rate.
  private var busyUntil: Instant = .zero

  private static let timePerBatch: Span = .microseconds(500)
  private static let burst: Span = .milliseconds(50)
  private static let cycleMax: Span = .milliseconds(50)

  /// A shard with an older change is not held back.
  static let lagMax: Span = .milliseconds(100)

  func isPaused(now: Instant) -> Bool { busyUntil > now + Self.burst }

  /// One of `shards` led shards has had its turn.
  mutating func sent(batches: Int, shards: Int, now: Instant) {
    let nanoseconds: UInt64 = min(
      Self.timePerBatch.nanoseconds * UInt64(batches), Self.cycleMax.nanoseconds / UInt64(max(shards, 1)))
    busyUntil = max(busyUntil, now) + Span(nanoseconds: nanoseconds)
  }
}
