package import OS

/// A release of pgBackRest. Each one reads the files of only those versions of PostgreSQL that it knows.
package struct PgBackRestRelease: Sendable, CustomStringConvertible {
  /// The first release for each major version of PostgreSQL, from pgBackRest's release notes.
  private static let firstReleases = [16: [2, 46], 17: [2, 53, 1], 18: [2, 55], 19: [2, 59, 1]]
  /// It has brought bundles and `verify`.
  private static let oldestUsable = [2, 39]

  private let numbers: [Int]

  /// - Parameter text: what `pgbackrest version` prints.
  init(_ text: String) throws(CommandError) {
    numbers = text.split { !$0.isNumber }.compactMap { Int($0) }
    guard numbers.count >= 2 else { throw CommandError("pgBackRest does not tell its version") }
  }

  package static func installed() throws(CommandError) -> Self {
    try PgBackRest.requireProgram()
    return try Self(ProgramTrial.run(PgBackRest.program, "version"))
  }

  package var description: String { "pgBackRest \(Self.text(numbers))" }

  package func require(forPostgres version: Int) throws(CommandError) {
    let known = Self.firstReleases.keys.filter { $0 <= version }.max()
    let needed = known.flatMap { Self.firstReleases[$0] } ?? Self.oldestUsable
    guard numbers.lexicographicallyPrecedes(needed) else { return }
    throw CommandError(
      "\(self) is too old for PostgreSQL \(version) (install \(Self.text(needed)) or later; apt.postgresql.org has it)")
  }

  private static func text(_ numbers: [Int]) -> String { numbers.map(String.init).joined(separator: ".") }
}

extension PostgresPrograms {
  package func majorVersion() throws(CommandError) -> Int {
    let text = try ProgramTrial.run("\(folder)/postgres", "--version")
    guard let version = text.split(whereSeparator: { !$0.isNumber }).first.flatMap({ Int($0) }) else {
      throw CommandError("\(folder)/postgres does not tell its version")
    }
    return version
  }
}
