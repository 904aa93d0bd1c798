internal import Glibc

/// How a child ended.
package enum Termination {
  /// For people: `exited with code 1`, `killed by signal 11 (Segmentation fault)`.
  package static func describe(_ status: Int32) -> String {
    let signal = status & 0x7F
    if signal == 0 { return "exited with code \((status >> 8) & 0xFF)" }
    let core = status & 0x80 != 0 ? ", core dumped" : ""
    return "killed by signal \(signal) (\(String(cString: strsignal(signal)))\(core))"
  }

  /// What a shell shows for a status of `waitpid`: 128 and the signal's number if a signal ended the process.
  static func exitStatus(_ raw: Int32) -> Int32 { raw & 0x7F == 0 ? (raw >> 8) & 0xFF : 128 + (raw & 0x7F) }

  /// Blocks until a child ends. Returns the status of `waitpid`.
  package static func wait(for pid: Int32) -> Int32 {
    var status: Int32 = -1
    while waitpid(pid, &status, 0) < 0, errno == EINTR {}
    return status
  }

  package static let stopTimeoutMs = 10_000
  package static let killTimeoutMs = 5_000

  /// A paused process takes SIGTERM and SIGINT only once it goes on.
  @discardableResult package static func signal(_ pid: Int32, _ signal: Int32) -> Int32 {
    let code = kill(pid, signal)
    if signal == SIGTERM || signal == SIGINT { kill(pid, SIGCONT) }
    return code
  }

  /// Asks processes that are not our children to end, waits, and kills those that do not.
  package static func end(_ identities: [ProcessIdentity]) throws(CommandError) {
    for identity in identities where identity.isAlive {
      // A paused PostgreSQL has paused children, and waits for them.
      for child: Int32 in ProcessIdentity.children(of: identity.pid) { kill(child, SIGCONT) }
      signal(identity.pid, SIGINT)
    }
    for identity in identities where identity.isAlive && kill(identity.pid, 0) != 0 && errno == EPERM {
      throw .system("cannot stop process \(identity.pid) of another user", EPERM)
    }
    if waitUntilDead(identities, timeoutMs: stopTimeoutMs) { return }
    for identity in identities where identity.isAlive { kill(identity.pid, SIGKILL) }
    guard waitUntilDead(identities, timeoutMs: killTimeoutMs) else {
      let pids = identities.filter(\.isAlive).map { "\($0.pid)" }.joined(separator: ", ")
      throw CommandError("processes \(pids) do not end, even after SIGKILL: they wait for the disk or are not ours")
    }
  }

  package static func waitUntilDead(_ identities: [ProcessIdentity], timeoutMs: Int) -> Bool {
    let deadline = ContinuousClock.now + .milliseconds(timeoutMs)
    while identities.contains(where: \.isAlive) {
      if ContinuousClock.now > deadline { return false }
      usleep(2_000)
    }
    return true
  }
}
