internal import OS
internal import Synchronization

/// Measures how long this machine stands still. A thread takes short naps, and notes how late it wakes.
final class StallWatch: Sendable {
  private static let napMs: UInt32 = 2

  private let state = Mutex((longest: Duration.zero, isStopped: false))

  init() {
    BackgroundThread.start { [self] in
      while !state.withLock({ $0.isStopped }) {
        let late = ContinuousClock().measure { Pause.milliseconds(Self.napMs) } - .milliseconds(Self.napMs)
        state.withLock { $0.longest = max($0.longest, late) }
      }
    }
  }

  var longestMs: Double { state.withLock { $0.longest / .milliseconds(1) } }

  func stop() { state.withLock { $0.isStopped = true } }
}
