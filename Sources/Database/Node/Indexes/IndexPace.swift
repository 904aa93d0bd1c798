import Environment

/// Makes a busy node send its index changes in rounds. Each batch costs messages, syncs and wake-ups, whatever it carries.
///
/// The first hundred rounds begin at once. Under a lasting load, there is one round in each period. All nodes take the
/// periods from the time of day, so their batches arrive together and share syncs.
struct IndexPace {
  /// When the rounds so far would be over at one for each period.
  private var busyUntil = Instant.zero
  private var lastPeriod: UInt64 = 0

  private static let periodMs: UInt64 = 60
  private static let burst = Span.seconds(6)
  /// A node that has become quiet is paced for no longer.
  private static let debtMax = Span.milliseconds(200)

  func isPaused(now: Instant, timeMs: WallTimeMs) -> Bool {
    busyUntil > now + Self.burst && timeMs / Self.periodMs == lastPeriod
  }

  mutating func beganRound(now: Instant, timeMs: WallTimeMs) {
    busyUntil = min(max(busyUntil, now) + .milliseconds(Self.periodMs), now + Self.burst + Self.debtMax)
    lastPeriod = timeMs / Self.periodMs
  }
}
