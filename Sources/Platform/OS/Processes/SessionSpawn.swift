internal import Glibc

/// Starts programs in a session of their own, with no signal blocked or ignored.
package enum SessionSpawn {
  /// `POSIX_SPAWN_SETSID`, an extension of glibc.
  private static let newSession: Int32 = 0x80

  /// The variables of this process.
  package static var variables: [String: String] {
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
    let folders: [Substring] = (variables["PATH"] ?? "/bin:/usr/bin").split(
      separator: ":", omittingEmptySubsequences: false)
    return folders.contains { access($0.isEmpty ? program : "\($0)/\(program)", X_OK) == 0 }
  }

  /// The program's standard output goes to this process's standard error, so that reports stay apart.
  ///
  /// - Parameters:
  ///   - input: its standard input; nil: none.
  ///   - isSilent: all its output is dropped.
  static func start(_ words: [String], _ variables: [String: String], input: Int32?, isSilent: Bool) throws -> pid_t {
    var actions: posix_spawn_file_actions_t = streams(input: input, isSilent: isSilent)
    defer { posix_spawn_file_actions_destroy(&actions) }
    var attributes: posix_spawnattr_t = session()
    defer { posix_spawnattr_destroy(&attributes) }
    let arguments: [UnsafeMutablePointer<CChar>?] = words.map { strdup($0) }
    let entries: [UnsafeMutablePointer<CChar>?] = variables.map { strdup("\($0.key)=\($0.value)") }
    defer { for text in arguments + entries { free(text) } }
    // If this signal is ignored, the system discards exit statuses.
    signal(SIGCHLD, SIG_DFL)
    var pid: pid_t = 0
    let code: Int32 = posix_spawnp(&pid, words[0], &actions, &attributes, arguments + [nil], entries + [nil])
    guard code == 0 else { throw CommandError("cannot start \(words[0]): \(String(cString: strerror(code)))") }
    return pid
  }

  /// What a shell shows for a status of `waitpid`: 128 and the signal's number if a signal ended the process.
  static func exitStatus(_ raw: Int32) -> Int32 { raw & 0x7F == 0 ? (raw >> 8) & 0xFF : 128 + (raw & 0x7F) }

  private static func streams(input: Int32?, isSilent: Bool) -> posix_spawn_file_actions_t {
    var actions: posix_spawn_file_actions_t = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    if let input {
      posix_spawn_file_actions_adddup2(&actions, input, 0)
    } else {
      posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
    }
    if isSilent { posix_spawn_file_actions_addopen(&actions, 2, "/dev/null", O_WRONLY, 0) }
    posix_spawn_file_actions_adddup2(&actions, 2, 1)
    return actions
  }

  private static func session() -> posix_spawnattr_t {
    var attributes: posix_spawnattr_t = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    var signals: sigset_t = sigset_t()
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    sigfillset(&signals)
    posix_spawnattr_setsigdefault(&attributes, &signals)
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | newSession))
    return attributes
  }
}
