/// How long a piece of work may keep its event loop. The clock is looked at only now and then, because a look costs as much
/// as a small step.
public struct TimeSlice {
  public let clock: () -> Instant
  public let endsAt: Instant
  private var bytesSinceLook = 0
  private var hasEnded = false

  /// Work between two looks at the clock, in bytes; each step counts some bytes besides those that it handles.
  private static let bytesBetweenLooks = 8 << 10
  private static let stepBytes = 512

  /// - Parameter start: when the work begins, by `clock`.
  public init(_ length: Span, from start: Instant, clock: @escaping () -> Instant) {
    self.clock = clock
    endsAt = start + length
  }

  /// To be called after each step, with the bytes that it handled. True from the first look after the end on.
  public mutating func isOver(afterBytes count: Int) -> Bool {
    if hasEnded { return true }
    bytesSinceLook += Self.stepBytes + count
    return bytesSinceLook >= Self.bytesBetweenLooks && isOverNow()
  }

  /// To be called instead after a step whose bytes say nothing about its time. It always looks at the clock.
  public mutating func isOverNow() -> Bool {
    if hasEnded { return true }
    bytesSinceLook = 0
    hasEnded = clock() >= endsAt
    return hasEnded
  }
}
