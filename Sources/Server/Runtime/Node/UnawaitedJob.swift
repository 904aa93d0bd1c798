import Environment
import Synchronization

/// Lets one job end without waking the loop (``NodeEffects/unawaitedJob``). The loop finds the end at its next turn.
final class UnawaitedJob: Sendable {
  private enum State {
    case none
    case running(UInt64)
    case ended(UInt64, at: Instant)
  }

  private let state: Mutex<State> = Mutex(.none)

  /// On the loop, after ``takeBack()``.
  func allow(_ job: UInt64) { state.withLock { $0 = .running(job) } }

  /// On the job's thread. False if the loop must be woken.
  func keepsEnd(of job: UInt64, at now: Instant) -> Bool {
    state.withLock { (state: inout State) in
      guard case .running(job) = state else { return false }
      state = .ended(job, at: now)
      return true
    }
  }

  /// On the loop. Returns the job if it has ended. Otherwise its end will wake the loop.
  func takeBack() -> (job: UInt64, endedAt: Instant)? {
    guard case .ended(let job, let endedAt) = state.withLock({ exchange(&$0, with: .none) }) else { return nil }
    return (job, endedAt)
  }
}
