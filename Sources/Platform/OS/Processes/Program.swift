internal import Glibc

/// A program and what it is told. Every child process starts here, with no signal blocked or ignored.
package struct Program: Equatable, Sendable {
  /// What a standard stream of the child is connected to.
  package enum Stream: Sendable {
    /// Output is appended.
    case file(String)
    case descriptor(Int32)

    package static var nothing: Stream { .file("/dev/null") }
  }

  /// The raw values are flags of `posix_spawn`.
  package enum Separation: Int32 {
    /// Ctrl-C reaches the child too.
    case sameGroup = 0
    /// One signal can end the child with its own children.
    case ownGroup = 0x02
    /// No signal of the terminal reaches the child, and it inherits no open file but its streams.
    case ownSession = 0x80
  }

  /// A path, or a name on the search path.
  package var executable: String
  package var arguments: [String]
  /// They are added to the inherited ones. Unlike arguments, other users of the machine cannot read them.
  package var variables: [String: String]

  package init(executable: String, arguments: [String], variables: [String: String] = [:]) {
    self.executable = executable
    self.arguments = arguments
    self.variables = variables
  }

  /// Starts it in a session of its own, for a caller that must recognise the process later.
  package func start(
    input: Stream = .nothing, output: Stream, errors: Stream = .descriptor(1)
  ) throws(CommandError) -> ProcessIdentity {
    let pid = try spawn(input: input, output: output, errors: errors)
    guard let text = Files.text("/proc/\(pid)/stat"), let parsed = ProcessIdentity.parse(text) else {
      throw CommandError("cannot read /proc/\(pid)/stat of the process just started; is /proc mounted?")
    }
    return ProcessIdentity(pid: pid, startTime: parsed.startTime)
  }

  /// Returns the child's id. The streams are connected in order, so errors go with the output by default.
  package func spawn(
    input: Stream = .nothing, output: Stream, errors: Stream = .descriptor(1),
    in separation: Separation = .ownSession, inheriting inherited: [String: String] = ownVariables
  ) throws(CommandError) -> Int32 {
    if separation == .ownSession { Self.closeOnExec() }
    // If this signal is ignored, the system discards exit statuses.
    if Signals.isIgnored(SIGCHLD) { signal(SIGCHLD, SIG_DFL) }
    var actions = Self.actions(connecting: [input, output, errors])
    defer { posix_spawn_file_actions_destroy(&actions) }
    var attributes = Self.attributes(separation)
    defer { posix_spawnattr_destroy(&attributes) }
    let words = ([executable] + arguments).map { strdup($0) }
    let entries = inherited.merging(variables) { $1 }.map { name, value in
      // An inherited value keeps its bytes, which need not be UTF-8.
      guard let own = getenv(name), String(cString: own) == value else { return strdup("\(name)=\(value)") }
      return strdup(Array("\(name)=".utf8CString.dropLast()) + UnsafeBufferPointer(start: own, count: strlen(own) + 1))
    }
    defer { for text in words + entries { free(text) } }
    var pid: pid_t = 0
    let code = posix_spawnp(&pid, executable, &actions, &attributes, words + [nil], entries + [nil])
    guard code == 0 else { throw .system("cannot start \(executable)", code) }
    return pid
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

  /// The variables of this process.
  package static var ownVariables: [String: String] {
    var found: [String: String] = [:]
    var entry: UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>? = environ
    while let place = entry, let variable = place.pointee {
      let parts: [Substring] = String(cString: variable).split(
        separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      if parts.count == 2 { found[String(parts[0])] = String(parts[1]) }
      entry = place.successor()
    }
    return found
  }

  /// Whether the name is the path of a program, or a program on the search path.
  package static func canRun(_ program: String) -> Bool {
    if program.isEmpty || program.contains("/") { return access(program, X_OK) == 0 }
    let folders: [Substring] = (ownVariables["PATH"] ?? "/bin:/usr/bin").split(
      separator: ":", omittingEmptySubsequences: false)
    return folders.contains { access($0.isEmpty ? program : "\($0)/\(program)", X_OK) == 0 }
  }

  /// This includes the files that this process inherited: the caller of `up --detach` may wait for the end of a pipe.
  private static func closeOnExec() {
    for entry in Files.names(in: "/proc/self/fd") {
      if let descriptor = Int32(entry), descriptor > 2 { _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC) }
    }
  }

  private static func actions(connecting streams: [Stream]) -> posix_spawn_file_actions_t {
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    for (number, stream) in zip(Int32(0)..., streams) {
      switch stream {
      case .file(let path):
        let flags = number == 0 ? O_RDONLY : O_WRONLY | O_CREAT | O_APPEND
        posix_spawn_file_actions_addopen(&actions, number, path, flags, 0o600)
      case .descriptor(let descriptor):
        posix_spawn_file_actions_adddup2(&actions, descriptor, number)
      }
    }
    return actions
  }

  private static func attributes(_ separation: Separation) -> posix_spawnattr_t {
    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    var signals = sigset_t()
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    sigfillset(&signals)
    posix_spawnattr_setsigdefault(&attributes, &signals)
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | separation.rawValue))
    return attributes
  }
}
