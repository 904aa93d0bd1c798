internal import ArgumentParser
internal import Load
internal import OS

struct LoadCompareCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "compare", _superCommandName: "gantry load",
    abstract: "Shows what changed between two runs, and whether it is more than noise.",
    discussion: """
      Reads two reports written by --json, and compares each kind of operation. Short stalls and outages count. Warns \
      if the runs had different settings. Without --fail-if-worse, it exits with status 0 whatever the difference.
      Examples:
        gantry load compare before.json after.json
        gantry load compare before.json after.json --fail-if-worse --html change.html
      """)

  @Argument(help: ArgumentHelp("The report of the first run.", valueName: "A.json")) var before: String
  @Argument(help: ArgumentHelp("The report of the run that is compared with it.", valueName: "B.json"))
  var after: String
  @Flag(help: "Exit with status 99 if B is worse, or if the runs are too short to tell.") var failIfWorse = false
  @Option(
    help: ArgumentHelp(
      "A lasting change of the median, the throughput or the errors counts only beyond this.", valueName: "percent"))
  var tolerance = RunComparison.Tolerance().percent
  @Option(help: ArgumentHelp("A single stall counts if it is so much longer than the other run's.", valueName: "ms"))
  var stallMs = RunComparison.Tolerance().stallMs
  @Option(help: ArgumentHelp("Write a page with both runs.", valueName: "file")) var html: String?
  @Flag(help: "Answer in JSON.") var json = false

  func validate() throws {
    guard (0...1_000).contains(tolerance) else { throw ValidationError("--tolerance takes 0 to 1000 per cent.") }
    guard (1...3_600_000).contains(stallMs) else { throw ValidationError("--stall-ms takes 1 to 3600000.") }
    if html == "-" { throw ValidationError("--html takes a file here, because the answer goes to standard output.") }
  }

  func run() throws {
    for path in [before, after] { try OutputFile.refuseShared([("a report", path), ("--html", html)]) }
    let page = try html.map { try OutputFile($0) }
    var allowed = RunComparison.Tolerance()
    allowed.percent = tolerance
    allowed.stallMs = stallMs
    let comparison = RunComparison(
      try RunReport(file: before), try RunReport(file: after), names: (before: before, after: after),
      tolerance: allowed)
    try page?.write(Array(comparison.html.utf8))
    if json { Terminal.raw(comparison.json) } else { Terminal.print(comparison.text) }
    if failIfWorse, !comparison.passes { throw ExitCode(99) }
  }
}

extension RunReport {
  init(file path: String) throws {
    let bytes = try InputFile(path).read()
    do {
      try self.init(parsing: bytes)
    } catch {
      throw LoadError("\(path): \(error)")
    }
  }
}
