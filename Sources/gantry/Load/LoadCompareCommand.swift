internal import ArgumentParser
internal import Load
internal import OS

struct LoadCompareCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "compare", _superCommandName: "gantry load",
    abstract: "Shows what changed between two runs, and whether it is more than noise.",
    discussion: """
      Reads two reports written by --json and compares the per-second values of each kind of operation. Warns if the \
      runs had different settings. Exits with status 0 whatever the difference.
      Example: gantry load compare before.json after.json
      """)

  @Argument(help: ArgumentHelp("The report of the first run.", valueName: "A.json")) var before: String
  @Argument(help: ArgumentHelp("The report of the run that is compared with it.", valueName: "B.json"))
  var after: String
  @Flag(help: "Answer in JSON.") var json = false

  func run() throws {
    let comparison = RunComparison(
      try Self.report(before), try Self.report(after), names: (before: before, after: after))
    if json { Terminal.raw(comparison.json) } else { Terminal.print(comparison.text) }
  }

  private static func report(_ path: String) throws -> RunReport {
    let bytes = try InputFile(path).read()
    do {
      return try RunReport(parsing: bytes)
    } catch {
      throw LoadError("\(path): \(error)")
    }
  }
}
