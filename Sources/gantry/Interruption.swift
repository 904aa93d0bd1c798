internal import Glibc
internal import OS
internal import Synchronization

/// Ends a command in order that has something to tidy up or to report: at Ctrl-C, at SIGQUIT or SIGTERM, when its
/// terminal closes, and when nobody reads its progress any more (`gantry drill … |& head -2`).
/// A later signal ends the process at once.
final class Interruption: Sendable {
  private struct State {
    var hasBegun = false
    var firstSignalAt: ContinuousClock.Instant?
    var exitCode: Int32 = 128 + SIGINT
    var action: (@Sendable () -> Void)?
    var lastWords = "interrupted"
  }

  private let state = Mutex(State())
  /// `timeout` signals its command and then the whole group: what comes so soon says the same once more.
  private static let repeatedWithin = Duration.seconds(1)

  private static let current = Mutex<Interruption?>(nil)

  /// From now on it takes the signals of an asynchronous command.
  init() {
    Self.current.withLock { $0 = self }
    Terminal.whenReaderLeaves { [self] in begin() }
  }

  /// Runs a command while the main thread takes the signals. An asynchronous `main` would give that thread to Dispatch,
  /// which unblocks them.
  static func watch(_ command: @escaping @Sendable () async throws -> Void) throws {
    Signals.block(for: .command)
    try WatchedTask(command).value(atSignal: take)
  }

  /// A command that has no interruption dies of the signal.
  private static func take(_ signal: Int32) {
    guard let interruption = current.withLock({ $0 }) else { Signals.die(of: signal) }
    let isNew = interruption.state.withLock { state in
      if let first = state.firstSignalAt, .now < first + repeatedWithin { return false }
      state.firstSignalAt = state.firstSignalAt ?? .now
      state.exitCode = 128 + signal
      return true
    }
    if isNew, !interruption.begin() { interruption.leave() }
  }

  /// Whether the command is to end.
  var hasBegun: Bool { state.withLock { $0.hasBegun } }

  /// What shells show for a command that the same signal ended: 130 after Ctrl-C.
  var exitCode: Int32 { state.withLock { $0.exitCode } }

  /// What ends the command in order. Until there is something, a signal ends the process.
  ///
  /// - Parameter lastWords: for the one who does not wait for it.
  func act(lastWords: String = "interrupted", _ action: @escaping @Sendable () -> Void) {
    let isLate = state.withLock { state in
      state.action = action
      state.lastWords = lastWords
      return state.hasBegun
    }
    if isLate { action() }
  }

  /// What is told where a signal ends the process at once.
  func say(_ lastWords: String) { state.withLock { $0.lastWords = lastWords } }

  /// False where it had begun before.
  @discardableResult private func begin() -> Bool {
    let (isFirst, action) = state.withLock { state in
      defer { state.hasBegun = true }
      return (!state.hasBegun, state.action)
    }
    guard isFirst else { return false }
    guard let action else { leave() }
    action()
    return true
  }

  private func leave() -> Never {
    Terminal.note(state.withLock { $0.lastWords })
    exit(exitCode)
  }
}
