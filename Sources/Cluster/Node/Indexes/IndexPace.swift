import Environment

/// Makes a busy node send fewer and larger index batches. Each batch is an entry of a log, and costs more than a change.
///
/// Up to 2,000 batches a second leave at once. Above that the led shards take turns, and each has one within about 50 ms.
struct IndexPace {
  /// When the batches so far would all have left at the steady rate.
  private var paidAt: Instant = .zero

  private static let timePerBatch: Span = .microseconds(500)
  private static let burst: Span = .milliseconds(50)
  private static let cycleMax: Span = .milliseconds(50)

  func isPaused(now: Instant) -> Bool { paidAt > now + Self.burst }

  /// One of `shards` led shards has had its turn.
  mutating func sent(batches: Int, shards: Int, now: Instant) {
    let nanoseconds: UInt64 = min(
      Self.timePerBatch.nanoseconds * UInt64(batches), Self.cycleMax.nanoseconds / UInt64(max(shards, 1)))
    paidAt = max(paidAt, now) + Span(nanoseconds: nanoseconds)
  }
}
