import Environment

/// Tells from the node's own late ticks that its machine is overloaded. The other nodes share that machine or that load, so
/// their heartbeats are late too, and a new leader would do no better.
struct TickDelays {
  /// Ticks are due every 20 ms. A machine that is merely busy stays below this.
  private static let lateGapMin = Span.milliseconds(60)
  /// Another node's worst gap may be longer than this one's, and its message waits for a turn here too.
  private static let graceFactor: UInt64 = 4
  private static let memory = Span.seconds(5)

  private var lastTick: Instant?
  private var worst = (gap: Span.zero, at: Instant.zero)

  /// Returns how much longer leaders and followers should wait for each other now.
  mutating func tick(now: Instant) -> Span {
    let gap = now.since(lastTick ?? now)
    lastTick = now
    if gap >= worst.gap || now.since(worst.at) > Self.memory { worst = (gap, now) }
    return worst.gap < Self.lateGapMin ? .zero : Span(nanoseconds: worst.gap.nanoseconds * Self.graceFactor)
  }
}
