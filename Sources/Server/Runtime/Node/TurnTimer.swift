import Environment
import NIOCore

/// Asks for a turn of the node at a given time. Most turns move that time further on. It keeps a timer that fires too early, because setting a new one for
/// each turn would cost more. Confined to its loop.
final class TurnTimer {
  private let loop: any EventLoop
  private let clock: any Clock
  private let onDue: () -> Void
  private var dueAt: Instant?
  /// When the earliest timer fires.
  private var firesAt: Instant?

  init(loop: any EventLoop, clock: any Clock, onDue: @escaping () -> Void) {
    self.loop = loop
    self.clock = clock
    self.onDue = onDue
  }

  /// Replaces the earlier time. Nil: no turn is due.
  func set(to due: Instant?) {
    dueAt = due
    guard let due, firesAt.map({ due < $0 }) ?? true else { return }
    firesAt = due
    loop.assumeIsolated().scheduleTask(in: .nanoseconds(Int64(due.since(clock.now).nanoseconds))) { [self] in
      fired(at: due)
    }
  }

  private func fired(at time: Instant) {
    if firesAt == time { firesAt = nil }
    guard let dueAt else { return }
    if clock.now < dueAt { set(to: dueAt) } else { onDue() }
  }
}
