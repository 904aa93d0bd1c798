internal import Glibc
public import OS
internal import Supervisor
public import Topology

/// A process that ends a cluster if its supervisor is killed: in the foreground, or in a drill. The cluster's processes have sessions of their own, so
/// no signal to the command reaches them.
public struct SupervisorWatch: Sendable {
  /// The hidden subcommand of `cluster` that runs it.
  public static let subcommand: String = "watch-supervisor"

  /// Every process that the command starts inherits this variable. It has another value for each command.
  private static let variable: String = "GANTRY_WATCHED_BY"

  private let pid: Int32

  /// Starts the watch of this process.
  public init(_ folder: DataFolder) throws(CommandError) {
    let own: ProcessIdentity = ProcessIdentity.current
    setenv(Self.variable, "\(own.pid).\(own.startTime)", 1)
    let lifeline: (reading: Int32, writing: Int32) = try DetachedSupervisor.lifeline()
    defer { close(lifeline.reading) }
    pid = try Program(executable: "/proc/self/exe", arguments: ["cluster", Self.subcommand, "--data", folder.path])
      .start(input: .descriptor(lifeline.reading), output: .nothing).pid
  }

  /// For a command that has stopped its cluster itself.
  public func end() {
    kill(pid, SIGKILL)
    waitpid(pid, nil, 0)
  }

  /// The watching process. It waits until the command has gone, and ends what that left.
  public static func run(_ folder: DataFolder) throws(CommandError) {
    CommandKeeper.awaitEndOfInput()
    defer { PassingFolder.remove(folder) }
    try? ClusterDown(folder).endAbandoned()
    // A folder that is half removed no longer tells which processes are the cluster's.
    guard let value: String = getenv(variable).map({ String(cString: $0) }) else { return }
    let mark: [UInt8] = Array("\(variable)=\(value)".utf8)
    let left: [ProcessIdentity] = Orphans.find(in: folder).map(\.identity).filter { (process: ProcessIdentity) in
      let variables: [UInt8] = (try? Files.read("/proc/\(process.pid)/environ")) ?? []
      return variables.split(separator: 0).contains { $0.elementsEqual(mark) }
    }
    try Termination.end(left)
  }
}
