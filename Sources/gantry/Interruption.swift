internal import Glibc
internal import OS
internal import Synchronization

/// Ends a command in order that has something to tidy up or to report: at Ctrl-C, at SIGQUIT or SIGTERM, when its
/// terminal closes, and when nobody reads its progress any more (`gantry drill … |& head -2`).
/// A later signal ends the process at once.
final class Interruption: Sendable {
  private struct State {
    var hasBegun = false
    var exitCode: Int32 = 128 + SIGINT
    var action: (@Sendable () -> Void)?
    var lastWords = "interrupted"
  }

  private let state = Mutex(State())
  /// `timeout` signals its command and then the whole group: what comes so soon says the same once more.
  private static let repeatedWithin = Duration.seconds(1)

  /// To be made before any thread starts: threads take their signal mask from the one that starts them.
  init() {
    let awaited = Self.signals
    block(awaited)
    Terminal.whenReaderLeaves { [self] in begin() }
    BackgroundThread.start { [self] in
      var last: ContinuousClock.Instant?
      while true {
        var (signals, received) = (awaited, Int32(0))
        sigwait(&signals, &received)
        let isRepeated = last.map { ContinuousClock.now - $0 < Self.repeatedWithin } ?? false
        last = last ?? .now
        if isRepeated { continue }
        state.withLock { $0.exitCode = 128 + received }
        if !begin() { leave() }
      }
    }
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

  private func block(_ signals: sigset_t) {
    var signals = signals
    pthread_sigmask(SIG_BLOCK, &signals, nil)
  }

  /// Those that end a process, but for what whoever started it lets it ignore, as `nohup` does.
  private static var signals: sigset_t {
    var signals = sigset_t()
    sigemptyset(&signals)
    for signal in [SIGINT, SIGQUIT, SIGTERM, SIGHUP] where !SignalLoop.isIgnored(signal) { sigaddset(&signals, signal) }
    return signals
  }
}
