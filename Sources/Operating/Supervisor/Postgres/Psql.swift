internal import Glibc
public import OS
internal import Settings
public import Topology

/// Runs `psql`, so that a person sees what they would see.
public struct Psql: Sendable {
  static let rowsMax = 8
  static let columnsMax = 150

  private let program: String
  private let connection: ConnectionText
  private let folder: DataFolder

  /// - Throws: what to install where there is no psql.
  public init(_ url: String, _ folder: DataFolder) throws(CommandError) {
    let candidates = (PostgresPrograms.searchPath + PostgresPrograms.debianFolders()).map { "\($0)/psql" }
    guard let program = candidates.first(where: { access($0, X_OK) == 0 }) else {
      throw CommandError("psql is not installed; install it with: apt-get install postgresql-client")
    }
    self.program = program
    connection = ConnectionText(url)
    self.folder = folder
  }

  /// The command that a person would type, without the statement.
  public var command: String { "psql \(ShellWord.quoted(connection.withoutPassword))" }

  /// What it prints for a query: the first rows, lines cut to a terminal's width, and how many rows there are.
  public func show(_ query: String) throws(CommandError) -> String {
    let lines = try run(query).split(separator: "\n").map { line -> String in
      line.count > Self.columnsMax ? line.prefix(Self.columnsMax - 1) + "…" : String(line)
    }
    let head = 2 + Self.rowsMax
    guard lines.count > head + 1, let last = lines.last else { return lines.joined(separator: "\n") + "\n" }
    return (lines.prefix(head) + ["…", last]).joined(separator: "\n") + "\n"
  }

  /// An empty variable leaves the password to the file that the URL names, whatever the user has set for other servers.
  private var secrets: [String: String] {
    if let password = connection.password { return ["PGPASSWORD": password] }
    return connection.withoutPassword.contains("passfile=") ? ["PGPASSWORD": ""] : [:]
  }

  private func run(_ query: String) throws(CommandError) -> String {
    let output = "\(folder.path)/psql.\(getpid())"
    defer { _ = try? Files.removeTree(output) }
    let identity = try Program(
      executable: program,
      arguments: ["-X", "-q", "-P", "pager=off", "-v", "ON_ERROR_STOP=1", "-c", query, connection.withoutPassword],
      variables: secrets
    ).start(output: .file(output))
    let status = Termination.wait(for: identity.pid)
    let text = Files.text(output) ?? ""
    guard status == 0 else { throw CommandError("psql \(Termination.describe(status)): \(text)") }
    return text
  }
}
