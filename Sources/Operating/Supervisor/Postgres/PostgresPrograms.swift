internal import Glibc
public import OS

/// PostgreSQL's programs on this machine.
public struct PostgresPrograms: Sendable {
  /// Where `initdb`, `postgres` and `psql` are.
  package let folder: String

  private static let names = ["initdb", "postgres", "psql"]
  private static let debianFolder = "/usr/lib/postgresql"

  /// - Parameter version: the major version that data of an earlier start is of; nil: the newest that there is.
  public static func find(version: Int? = nil) throws(CommandError) -> PostgresPrograms {
    try find(version: version, path: searchPath)
  }

  /// Folders of programs.
  static var searchPath: [String] {
    getenv("PATH").map { String(cString: $0).split(separator: ":").map(String.init) } ?? []
  }

  static func find(version: Int?, path: [String]) throws(CommandError) -> PostgresPrograms {
    // Elsewhere the version is not in the path; the server itself refuses data of another one.
    if let folder = (debianFolders(of: version) + path).first(where: hasAll) { return PostgresPrograms(folder: folder) }
    let which = version.map { " \($0), which wrote this data," } ?? ""
    throw CommandError(
      "PostgreSQL\(which) is not installed (\(names.joined(separator: ", ")) are missing); install it with: "
        + "apt-get install postgresql\(version.map { "-\($0)" } ?? ""), name another server with --postgres URL, or "
        + "do without a mirror: --no-sink")
  }

  /// The newest first.
  static func debianFolders(of version: Int? = nil) -> [String] {
    let versions = Files.names(in: debianFolder).compactMap { Int($0) }.sorted(by: >)
    return versions.filter { version == nil || $0 == version }.map { "\(debianFolder)/\($0)/bin" }
  }

  private static func hasAll(_ folder: String) -> Bool { names.allSatisfy { access("\(folder)/\($0)", X_OK) == 0 } }

  /// A command that runs one of the server's programs.
  func command(_ name: String, _ arguments: [String]) -> Program { Self.asOwner("\(folder)/\(name)", arguments) }

  static func asOwner(_ program: String, _ arguments: [String]) -> Program {
    PostgresOwner.current?.command(program, arguments) ?? Program(executable: program, arguments: arguments)
  }
}
