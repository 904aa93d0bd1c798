internal import Glibc
internal import OS

/// Signals a process with all its descendants, as if they were one machine.
package enum ProcessTree {
  /// Returns the result of `kill` for the first process.
  @discardableResult package static func deliver(_ signal: Int32, to pid: Int32) -> Int32 {
    let others = signal == SIGKILL || signal == SIGSTOP ? freeze(below: pid) : CommandKeeper.descendants(of: pid)
    if signal != SIGSTOP { for other in others { kill(other, signal == SIGKILL ? SIGKILL : SIGCONT) } }
    return Termination.signal(pid, signal)
  }

  /// Pauses all descendants and returns them. A running process could start another one unseen.
  package static func freeze(below pid: Int32) -> [Int32] {
    var frozen: [Int32] = []
    while case let fresh = CommandKeeper.descendants(of: pid).filter({ !frozen.contains($0) }), !fresh.isEmpty {
      for other in fresh { kill(other, SIGSTOP) }
      frozen += fresh
    }
    return frozen
  }
}
