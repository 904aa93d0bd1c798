/// When a process tells one node what its wall clock shows: twice in a row, about once a second.
///
/// The node answers the first of the two with a reading of its own steady clock. The second one brings that back, so that
/// the node sees for how long it was under way at most. What waited in a socket while a process stood still is then known
/// to be old.
public struct ClockTeller: Sendable {
  private static let interval = Span.seconds(1)
  /// An answer, or a reading, that took longer is not believed.
  public static let delayMax = Span.milliseconds(500)

  private var dueAt = Instant.zero
  private var asked: (request: UInt64, at: Instant)?
  /// What the node's clock showed in its answer to the first of two.
  public private(set) var answeredAt: UInt64 = 0

  public init() {}

  public func isDue(_ now: Instant) -> Bool { dueAt <= now }

  /// The node was told by that request.
  public mutating func told(by request: UInt64, now: Instant) {
    asked = (request, now)
    dueAt = now + Self.interval
  }

  public func isAsked(_ request: UInt64) -> Bool { asked?.request == request }

  /// The answer to the newest request has come. False where it took so long that the time in it is old.
  ///
  /// - Parameter answeredAt: what the node's steady clock showed.
  public mutating func answered(at answeredAt: UInt64, now: Instant) -> Bool {
    guard let asked else { return false }
    self.asked = nil
    if self.answeredAt == 0 {
      self.answeredAt = answeredAt
      dueAt = now
    } else {
      self.answeredAt = 0
    }
    return now.since(asked.at) <= Self.delayMax
  }

  /// The connection has ended: the next one begins anew.
  public mutating func disconnected() { self = ClockTeller() }
}
