/// Says which of two pieces of work may call. The other waits at the gate, so a new call can come from only one. Pure.
struct Turns {
  /// The process whose calls pass.
  private(set) var holder = 0
  private var since = ContinuousClock.now
  private var calls = 0
  private let callsMax: Int
  private let patience: Duration

  /// - Parameter usual: a run without failures. Work that takes much more seems to wait for a lock of the other.
  /// - Parameter stall: how much longer the first piece of work waits, however many calls the second one makes.
  init(usual: RunRecord?, stall: Duration? = nil) {
    callsMax = stall == nil ? (usual?.attempts.count ?? 0) + 2 : .max
    patience = .seconds(5 + 5 * (usual?.longestSeconds ?? 0)) + (stall ?? .zero)
  }

  mutating func give(to process: Int, at now: ContinuousClock.Instant) {
    holder = process
    since = now
    calls = 0
  }

  /// A call too many waits, and the other process goes on.
  mutating func count(callOf process: Int, at now: ContinuousClock.Instant) {
    guard process == holder else { return }
    calls += 1
    if calls > callsMax { give(to: 1 - process, at: now) }
  }

  /// Whether a call that waits may pass now.
  mutating func admits(_ process: Int, at now: ContinuousClock.Instant) -> Bool {
    if process != holder, now > since + patience { give(to: process, at: now) }
    return process == holder
  }
}
