internal import OS

/// A command of PostgreSQL's user. It dies with the thread that starts it, so nothing writes on after a killed supervisor.
struct OwnerCommand {
  /// Other variables of the user could override options.
  private static let inheritedNames = ["PATH", "LD_LIBRARY_PATH"]

  var words: [String]
  var directory = "/"
  var variables: [String: String] = [:]
  var timeoutSeconds: Int?

  func start(input: Program.Stream = .nothing, output: Program.Stream) throws(CommandError) -> Int32 {
    let limit = timeoutSeconds.map { ["timeout", "\($0)"] } ?? []
    var program = PostgresPrograms.asOwner(
      "/usr/bin/setpriv", ["--pdeathsig=KILL", "/usr/bin/env", "-C", directory] + limit + words)
    program.variables = variables
    let inherited = Program.ownVariables.filter { Self.inheritedNames.contains($0.key) }
    return try program.spawn(input: input, output: output, inheriting: inherited)
  }

  /// Returns all that it printed.
  func run(input: Program.Stream = .nothing) throws(CommandError) -> String {
    let output = try ChildOutput { pipe throws(CommandError) in try start(input: input, output: pipe) }
    try Self.check(Termination.wait(for: output.pid), of: words[0], output: output.text)
    return output.text
  }

  static func check(_ status: Int32, of program: String, output: String) throws(CommandError) {
    guard status == 0 else { throw CommandError("\(program) \(Termination.describe(status)): \(cause(in: output))") }
  }

  /// The lines that name an error, or else the first one. Others may quote whole requests. pgBackRest tells the cause
  /// of many errors only in the warning before them.
  static func cause(in output: String) -> String {
    let lines = output.split(separator: "\n").map { $0.drop { $0 == " " } }
    guard let first = lines.firstIndex(where: isError) else { return String(lines.first ?? "") }
    let warning = lines[..<first].filter(isWarning).suffix(1)
    return (Array(warning) + lines.filter(isError).prefix(2)).joined(separator: " ")
  }

  private static func isWarning(_ line: Substring) -> Bool { line.contains("WARN:") }

  private static func isError(_ line: Substring) -> Bool {
    !isWarning(line) && ["ERROR:", "Error", "FATAL:", "PANIC:"].contains { line.contains($0) }
  }
}
