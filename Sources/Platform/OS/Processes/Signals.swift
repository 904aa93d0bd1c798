internal import Glibc
internal import Synchronization

/// The signals that ask a process to end. No handler runs: all threads block them, and the main thread waits for them.
package enum Signals {
  package enum Receiver {
    /// It serves until SIGTERM or SIGINT.
    case service
    /// It must stop its children, also when its terminal closes.
    case parent
    /// It ends by itself, but may have to tidy up if it is interrupted.
    case command
  }

  private static let awaited = Mutex(sigset_t())

  /// The main thread calls this before any other starts: a thread inherits the mask of the thread that starts it.
  package static func block(for receiver: Receiver) {
    if receiver != .command { signal(SIGPIPE, SIG_IGN) }
    if receiver == .service {
      // A write beyond the limit on file sizes then fails with an error.
      signal(SIGXFSZ, SIG_IGN)
      // A shell that starts a process in the background has it ignore this one.
      signal(SIGINT, SIG_DFL)
    }
    // A blocked signal arrives even if it is ignored, which would defeat `nohup`.
    let ending =
      switch receiver {
      case .service: [SIGTERM, SIGINT]
      case .parent: [SIGTERM, SIGINT] + (isIgnored(SIGHUP) ? [] : [SIGHUP])
      case .command: [SIGTERM, SIGINT, SIGHUP, SIGQUIT].filter { !isIgnored($0) }
      }
    awaited.withLock { set in
      guard sigismember(&set, SIGCHLD) == 0 else { fatalError("A command that waits for signals must be synchronous.") }
      for number in ending + [SIGCHLD] { sigaddset(&set, number) }
      pthread_sigmask(SIG_BLOCK, &set, nil)
    }
  }

  /// Returns the next signal that asks the process to end, or nil once `isDone` holds.
  ///
  /// - Parameters:
  ///   - whenIdle: runs whenever `idleSeconds` pass without a signal.
  ///   - isDone: is asked at the start, after `whenIdle`, after ``wake()``, and after one or more children have ended.
  @discardableResult
  package static func wait(idleSeconds: Int = 5, whenIdle: () -> Void = {}, until isDone: () -> Bool) -> Int32? {
    var set = awaited.withLock { $0 }
    var timeout = timespec(tv_sec: idleSeconds, tv_nsec: 0)
    while !isDone() {
      let received = sigtimedwait(&set, nil, &timeout)
      if received < 0 { whenIdle() } else if received != SIGCHLD { return received }
    }
    return nil
  }

  package static func wake() { kill(getpid(), SIGCHLD) }

  /// Ends the process as if the signal had never been blocked. A shell script stops at Ctrl-C only after such an end.
  package static func die(of signal: Int32) -> Never {
    var set = awaited.withLock { $0 }
    pthread_sigmask(SIG_UNBLOCK, &set, nil)
    raise(signal)
    // The first process of a container survives its own signals.
    _exit(128 + signal)
  }

  static func isIgnored(_ signal: Int32) -> Bool {
    var action = sigaction()
    guard sigaction(signal, nil, &action) == 0 else { return false }
    return unsafeBitCast(action.__sigaction_handler.sa_handler, to: Int.self) == 1  // SIG_IGN
  }
}
