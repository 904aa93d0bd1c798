internal import Glibc

/// The processes of a cluster that this process has started.
final class Members {
  private static let upTimeoutMs: Int = 120_000

  private let system: String
  private var started: [(process: ChildProcess, output: String)] = []

  init(of system: String) { self.system = system }

  var pids: [Int32] { started.map(\.process.pid) }

  func start(_ executable: String, _ arguments: [String], output: String) throws(ComparisonError) {
    started.append((try ChildProcess(executable, arguments, output: output), output))
  }

  /// Asks until `find` has a result. Throws if a member ends or the time is over.
  func wait<Found>(for what: String, _ interruption: Interruption, find: () -> Found?) throws -> Found {
    let deadline: ContinuousClock.Instant = .now + .milliseconds(Self.upTimeoutMs)
    while ContinuousClock.now < deadline {
      try interruption.check()
      if let ended = started.first(where: { !$0.process.isRunning }) {
        throw ComparisonError("a member of \(system) has ended: \(Files.lastLines(ended.output + ".err"))")
      }
      if let found = find() { return found }
      usleep(100_000)
    }
    throw ComparisonError("\(system) has no \(what) after \(Self.upTimeoutMs) ms")
  }

  /// A signal to all comes first, so that they end at the same time.
  func end() {
    for member in started where member.process.isRunning { kill(member.process.pid, SIGTERM) }
    for member in started { member.process.end() }
    started = []
  }
}
