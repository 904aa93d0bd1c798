internal import Glibc
internal import OS
internal import Settings
internal import Topology

/// The password of a PostgreSQL that is not the cluster's own. It goes from the connection text to a file in the sink's
/// folder, which only the cluster's owner can read, and the text then names that file. So the password is in no argument, no
/// setting and no report, and everything that connects by the text finds it.
/// ```
/// NAME/pgpass     as libpq reads it
/// ```
enum SinkPassword {
  /// Hands the password from the command to its supervisor in the background.
  static let variable = "GANTRY_SINK_PASSWORD"

  /// What a supervisor in the background is started with: the choice without its password, and a variable that has it.
  static func handOver(_ choice: MirrorChoice) -> (choice: MirrorChoice, secrets: [String: String]) {
    guard case .postgres(let text) = choice else { return (choice, [:]) }
    let connection = ConnectionText(text)
    guard let password = connection.password else { return (choice, [:]) }
    return (.postgres(connection.withoutPassword), [variable: password])
  }

  /// The topology with the sink's password in its file; the same where there is none.
  static func moved(_ topology: Topology, to folder: DataFolder) throws(CommandError) -> Topology {
    // No process of the cluster inherits it.
    defer { unsetenv(variable) }
    guard let sink = topology.sink, let text = sink.postgres else { return topology }
    let connection = ConnectionText(text)
    guard !connection.isMisread else {
      throw CommandError("the sink's connection URL cannot be used: \(ConnectionText.formAdvice)")
    }
    let handedOver = getenv(variable).map { String(cString: $0) }
    let path = "\(folder.folder(of: sink.name))/pgpass"
    guard let password = connection.password ?? handedOver else {
      // An earlier start's: the user keeps it elsewhere now.
      try Files.removeTree(path)
      return topology
    }
    try Files.makeFolder(folder.folder(of: sink.name))
    try Files.replace(path, with: "*:*:*:*:\(escaped(password))\n")
    var changed = topology
    changed.sink?.postgres = naming(path, in: connection.withoutPassword)
    return changed
  }

  /// A colon ends a field of the file, and a backslash takes the meaning of either.
  private static func escaped(_ password: String) -> String {
    password.reduce(into: "") { text, character in
      if character == ":" || character == "\\" { text.append("\\") }
      text.append(character)
    }
  }

  /// The connection text with the file's path, as a URL or as pairs have it.
  static func naming(_ path: String, in text: String) -> String {
    guard text.hasPrefix("postgresql://") || text.hasPrefix("postgres://") else {
      return text + " passfile='\(path.reduce(into: "") { $0 += $1 == "'" || $1 == "\\" ? "\\\($1)" : "\($1)" })'"
    }
    return text + (text.contains("?") ? "&" : "?") + "passfile=" + PostgresLogin.escaped(path)
  }
}
