internal import Glibc
public import OS
internal import Synchronization
public import Topology

/// Starts a supervisor that outlives the command.
public enum DetachedSupervisor {
  /// The hidden subcommand of the binary that becomes the supervisor.
  public static let subcommand = "supervise"

  public enum Outcome: Sendable { case started, alreadyRunning }

  /// Locked while a supervisor starts.
  private static let starts: Mutex<(areAllowed: Bool, haveSucceeded: Bool)> = Mutex((true, false))

  /// For a command that was interrupted. Waits for a start that is under way, and refuses later ones. Until then the new
  /// supervisor may not hold the folder's lock, so nobody could tell it to stop.
  ///
  /// - Returns: whether this process has started a supervisor.
  package static func startNoMore() -> Bool {
    starts.withLock {
      $0.areAllowed = false
      return $0.haveSucceeded
    }
  }

  /// Returns when every process of the topology was started, or throws what the supervisor said. Until the start is
  /// complete (``ClusterUp/complete(staysUp:)``) the cluster ends with this process, however that ends.
  ///
  /// - Parameters:
  ///   - topology: the name or path, read again by the new process.
  ///   - isWatched: the cluster also ends if its supervisor is killed.
  public static func start(
    _ folder: DataFolder, topology: String, publicPort: Int?, mirror: MirrorChoice = .asInTopology,
    flags: EmulationFlags = EmulationFlags(), hosts: HostList? = nil, exposure: APIExposure = APIExposure(),
    isWatched: Bool = false
  ) throws(CommandError) -> Outcome {
    var arguments = ["cluster", subcommand, "--data", folder.path, "--topology", topology]
    if let publicPort { arguments += ["--port", "\(publicPort)"] }
    if isWatched { arguments.append("--watched") }
    if let hosts { arguments.append("--hosts=\(hosts.path)") }
    let (choice, secrets) = SinkPassword.handOver(mirror)
    arguments += choice.arguments + exposure.arguments + flags.arguments
    return try starts.withLock { (starts) throws(CommandError) -> Outcome in
      guard starts.areAllowed else { throw CommandError("the start was interrupted") }
      let outcome: Outcome = try launch(arguments, secrets: secrets, in: folder)
      if outcome == .started { starts.haveSucceeded = true }
      return outcome
    }
  }

  private static func launch(_ arguments: [String], secrets: [String: String], in folder: DataFolder)
    throws(CommandError) -> Outcome
  {
    ChildLog.rotate(folder.supervisorLogPath)
    let lifeline = try lifeline()
    defer { close(lifeline.reading) }
    let program = Program(executable: try Program.ownExecutable(), arguments: arguments, variables: secrets)
    let report = try ChildOutput { pipe throws(CommandError) in
      try program.start(input: .descriptor(lifeline.reading), output: pipe, errors: .file(folder.supervisorLogPath)).pid
    }
    return try outcome(from: report.text, folder)
  }

  /// A pipe whose writing end no child inherits. Unless it is closed earlier, it closes when this process ends.
  package static func lifeline() throws(CommandError) -> (reading: Int32, writing: Int32) {
    var ends: [Int32] = [0, 0]
    guard pipe(&ends) == 0 else { throw .system("cannot create a pipe", errno) }
    for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    return (ends[0], ends[1])
  }

  private static func outcome(from text: String, _ folder: DataFolder) throws(CommandError) -> Outcome {
    let message = text.hasSuffix("\n") ? String(text.dropLast()) : text
    switch message {
    case Report.started: return .started
    case Report.alreadyRunning: return .alreadyRunning
    case "": throw CommandError("the supervisor exited during startup; its log is \(folder.supervisorLogPath)")
    default: throw CommandError(message)
    }
  }

  /// What the new process writes on its standard output before it closes it.
  enum Report {
    static let started = "started"
    static let alreadyRunning = "already running"
  }

  /// The new process: reports how the start went and, where it went well, serves until it is told to stop.
  public static func serve(
    _ folder: DataFolder, _ topology: Topology, publicPort: Int?, readFounders: FounderReader? = nil,
    areApart: FoundingTest? = nil, startPage: () throws -> String
  ) -> Int32 {
    do {
      switch try Supervisor.start(
        folder, topology, publicPort: publicPort, readFounders: readFounders, areApart: areApart)
      {
      case .alreadyRunning:
        report(Report.alreadyRunning)
      case .started(let supervisor):
        supervisor.notePage(startPage)
        report(Report.started)
        supervisor.end(with: 0)
        supervisor.run()
      }
      return 0
    } catch {
      report(error.message)
      return 1
    }
  }

  /// Tells the command why there is nothing to serve.
  public static func report(_ message: String) {
    let line = Array((message + "\n").utf8)
    _ = line.withUnsafeBytes { write(1, $0.baseAddress, $0.count) }
    let null = open("/dev/null", O_WRONLY | O_CLOEXEC)
    dup2(null, 1)
    close(null)
  }
}
