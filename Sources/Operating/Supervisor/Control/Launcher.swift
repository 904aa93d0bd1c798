internal import Client
internal import Glibc
package import OS
internal import Settings
internal import System
package import Topology

/// Starts programs in a session of their own, so that a terminal's Ctrl-C and hang-up reach only the supervisor.
package enum Launcher {
  /// A program and what it is told.
  package struct Command: Equatable, Sendable {
    package var executable: String
    package var arguments: [String]
    /// Further variables of its environment.
    var variables: [String: String] = [:]

    package init(executable: String, arguments: [String], variables: [String: String] = [:]) {
      self.executable = executable
      self.arguments = arguments
      self.variables = variables
    }
  }

  /// Where a program's output goes.
  package enum Output {
    /// Standard output and error are appended to a file.
    case file(String)
    /// Standard output is a descriptor of this process, standard error is appended to a file.
    case descriptor(Int32, errors: String)
  }

  /// The running program itself, or what was put in its place since: processes that start then are the newer release's.
  package static func ownExecutable() throws(CommandError) -> String {
    var buffer = [UInt8](repeating: 0, count: Int(PATH_MAX))
    let length = buffer.withUnsafeMutableBytes { bytes in
      readlink("/proc/self/exe", bytes.baseAddress!.assumingMemoryBound(to: CChar.self), bytes.count)
    }
    guard length > 0 else { throw .system("cannot find the gantry binary", errno) }
    return replaced(String(decoding: buffer[0..<length], as: UTF8.self))
  }

  /// Linux marks the path of a running program whose file has gone.
  static func replaced(_ path: String) -> String {
    let mark = " (deleted)"
    return path.hasSuffix(mark) ? String(path.dropLast(mark.count)) : path
  }

  /// What a process of a cluster is started with. By its settings file or data ``Orphans`` knows it again; faults are
  /// in force before its first link.
  package static func command(
    _ process: DescribedProcess, _ folder: DataFolder, _ faults: ClusterFaults, in cluster: ClusterDescription? = nil
  ) throws(CommandError) -> Command {
    if process.role == .postgres {
      guard let port = HostPort(process.address)?.port else { fatalError("PostgreSQL was planned without a port.") }
      return try PostgresServer(folder, process.name).command(port: port)
    }
    var arguments = process.role.command + ["--config", folder.settingsPath(of: process.name)]
    if process.role.hasLinks { arguments.append("--enable-faults") }
    if faults.concern(process.name) { arguments += ["--faults", faults.order(for: process.name)] }
    let all: [String: String] = variables(process, cluster).merging(process.certificateVariables) { $1 }
    return Command(executable: try ownExecutable(), arguments: arguments, variables: all)
  }

  private static func variables(_ process: DescribedProcess, _ cluster: ClusterDescription?) -> [String: String] {
    if process.role == .coordinator {
      return [PeerCoordinator.variable: cluster?.otherCoordinators(than: process.name) ?? ""]
    }
    guard process.role.isClient else { return [:] }
    // The user's own access key may have other tables than those of the topology.
    var variables: [String: String] = ["AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": ""]
    variables[AWSCredentials.keyFileVariable] = process.keyFile ?? ""
    // An empty variable leaves the password to the file that the URL names, whatever the user has set for other servers.
    if process.postgres?.contains("passfile=") == true { variables["PGPASSWORD"] = "" }
    return variables
  }

  /// Throws if somebody has deleted the folder of a process: it cannot start without its settings.
  package static func checkFolder(of process: DescribedProcess, _ folder: DataFolder) throws(CommandError) {
    if process.role == .node { try SalvageRecord.admit(process.name, in: folder) }
    let path = process.role == .postgres ? folder.folder(of: process.name) : folder.settingsPath(of: process.name)
    guard !Files.exists(path) else { return }
    let other =
      process.role == .node ? "\(folder.command("replace \(process.name)")) puts a new node in its place; " : ""
    throw CommandError("\(path) is gone: \(other)\(folder.command("down")), then up, recreates it")
  }

  package static func start(
    _ command: Command, input: String = "/dev/null", output: Output
  ) throws(CommandError) -> ProcessIdentity {
    try start(command.executable, command.arguments, secrets: command.variables, input: input, output: output)
  }

  /// The new process inherits the environment and no open file but its input and output.
  ///
  /// - Parameter secrets: further variables. Unlike arguments, other users of the machine cannot read them.
  package static func start(
    _ executable: String, _ arguments: [String], secrets: [String: String] = [:], input: String = "/dev/null",
    output: Output
  ) throws(CommandError) -> ProcessIdentity {
    closeOnExec()
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    prepare(&actions, input, output)
    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    prepare(&attributes)
    var words: [UnsafeMutablePointer<CChar>?] = ([executable] + arguments).map { strdup($0) }
    defer { for word in words { free(word) } }
    words.append(nil)
    let added: [UnsafeMutablePointer<CChar>?] = secrets.map { strdup("\($0.key)=\($0.value)") }
    defer { for variable in added { free(variable) } }
    let variables = inherited(except: secrets) + added + [nil]
    var pid: pid_t = 0
    let code = posix_spawn(&pid, executable, &actions, &attributes, words, variables)
    guard code == 0 else { throw .system("cannot start \(executable)", code) }
    guard let text = Files.text("/proc/\(pid)/stat"), let parsed = ProcessIdentity.parse(text) else {
      throw CommandError("cannot read /proc/\(pid)/stat of the process just started; is /proc mounted?")
    }
    return ProcessIdentity(pid: pid, startTime: parsed.startTime)
  }

  /// This process's variables without those that get another value.
  private static func inherited(except others: [String: String]) -> [UnsafeMutablePointer<CChar>?] {
    var variables: [UnsafeMutablePointer<CChar>?] = []
    var entry: UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>? = environ
    while let place = entry, let variable = place.pointee {
      if others[String(String(cString: variable).prefix { $0 != "=" })] == nil { variables.append(variable) }
      entry = place.successor()
    }
    return variables
  }

  /// Also for what this process inherited itself: who started `up --detach` may wait for the end of a pipe.
  private static func closeOnExec() {
    for entry in Files.names(in: "/proc/self/fd") {
      if let descriptor = Int32(entry), descriptor > 2 { _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC) }
    }
  }

  private static func prepare(
    _ actions: inout posix_spawn_file_actions_t, _ input: String, _ output: Output
  ) {
    posix_spawn_file_actions_addopen(&actions, 0, input, O_RDONLY, 0)
    switch output {
    case .file(let path):
      posix_spawn_file_actions_addopen(&actions, 1, path, O_WRONLY | O_CREAT | O_APPEND, 0o600)
      posix_spawn_file_actions_adddup2(&actions, 1, 2)
    case .descriptor(let descriptor, let path):
      posix_spawn_file_actions_adddup2(&actions, descriptor, 1)
      posix_spawn_file_actions_addopen(&actions, 2, path, O_WRONLY | O_CREAT | O_APPEND, 0o600)
    }
  }

  /// A session of its own, no signal blocked or ignored.
  private static func prepare(_ attributes: inout posix_spawnattr_t) {
    var none = sigset_t()
    sigemptyset(&none)
    posix_spawnattr_setsigmask(&attributes, &none)
    var all = sigset_t()
    sigfillset(&all)
    posix_spawnattr_setsigdefault(&attributes, &all)
    let newSession: Int32 = 0x80  // POSIX_SPAWN_SETSID, glibc's extension
    let flags = Int32(POSIX_SPAWN_SETSIGMASK) | Int32(POSIX_SPAWN_SETSIGDEF) | newSession
    posix_spawnattr_setflags(&attributes, Int16(flags))
  }

  /// Lets children open as many files as the system allows this user, within reason.
  static func raiseFileLimit() { _ = OpenFiles.raiseLimit() }
}
