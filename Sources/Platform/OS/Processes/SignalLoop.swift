internal import Glibc

/// Takes a supervisor's signals one after the other, outside of any handler.
public enum SignalLoop {
  static let housekeepingSeconds = 1

  /// Blocks the signals of the loop in the calling thread and in every one that it starts later.
  public static func block() {
    var signals = set
    pthread_sigmask(SIG_BLOCK, &signals, nil)
    signal(SIGPIPE, SIG_IGN)
  }

  /// The next signal that asks this process to end; nil at the end of a child, and after ``wake()``.
  ///
  /// For the main thread of a command whose work others do. The signals must be blocked.
  public static func next() -> Int32? {
    var signals = set
    var received: Int32 = 0
    sigwait(&signals, &received)
    return received == SIGCHLD ? nil : received
  }

  public static func wake() { kill(getpid(), SIGCHLD) }

  /// Returns at SIGTERM or SIGINT, or where `everySecond` says that nothing is left to do. A closed terminal (SIGHUP)
  /// ends a supervisor in the foreground too.
  package static func run(childEnded: () -> Void, everySecond: () -> Bool) {
    var signals = set
    var timeout = timespec(tv_sec: housekeepingSeconds, tv_nsec: 0)
    while true {
      // A child may have ended before the first wait, and one signal may stand for several ends.
      childEnded()
      switch sigtimedwait(&signals, nil, &timeout) {
      case SIGTERM, SIGINT, SIGHUP: return
      case SIGCHLD: continue
      default: guard everySecond() else { return }
      }
    }
  }

  private static var set: sigset_t {
    var set = sigset_t()
    sigemptyset(&set)
    for signal in [SIGCHLD, SIGTERM, SIGINT] { sigaddset(&set, signal) }
    if !outlivesTerminal { sigaddset(&set, SIGHUP) }
    return set
  }

  /// Whether this process was started to ignore a signal, as `nohup` does with the end of a terminal. A blocked signal would
  /// come all the same.
  public static func isIgnored(_ signal: Int32) -> Bool {
    var action = sigaction()
    guard sigaction(signal, nil, &action) == 0 else { return false }
    return unsafeBitCast(action.__sigaction_handler.sa_handler, to: Int.self) == 1  // SIG_IGN
  }

  private static let outlivesTerminal = isIgnored(SIGHUP)
}
