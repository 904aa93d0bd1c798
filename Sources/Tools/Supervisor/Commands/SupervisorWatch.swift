internal import Glibc

/// A process that ends a foreground cluster if its command is killed. The cluster's processes have sessions of their own, so
/// no signal to the command reaches them.
public struct SupervisorWatch: Sendable {
  /// The hidden subcommand of `cluster` that runs it.
  public static let subcommand: String = "watch-supervisor"

  private let pid: Int32

  /// Starts the watch of this process.
  public init(_ folder: DataFolder) throws(SupervisorError) {
    let lifeline: (reading: Int32, writing: Int32) = try DetachedSupervisor.lifeline()
    defer { close(lifeline.reading) }
    pid = try Launcher.start(
      "/proc/self/exe", ["cluster", Self.subcommand, "--data", folder.path],
      input: "/proc/self/fd/\(lifeline.reading)", output: .file("/dev/null")
    ).pid
  }

  /// For a command that has stopped its cluster itself.
  public func end() {
    kill(pid, SIGKILL)
    waitpid(pid, nil, 0)
  }

  /// The watching process. It waits until the command has gone, and ends what that left.
  public static func run(_ folder: DataFolder) throws(SupervisorError) {
    CommandKeeper.awaitEndOfInput()
    try ClusterDown(folder).endAbandoned()
  }
}
