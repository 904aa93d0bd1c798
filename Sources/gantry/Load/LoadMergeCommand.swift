internal import ArgumentParser
internal import Load
internal import ReportKit

struct LoadMergeCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "merge", _superCommandName: "gantry load",
    abstract: "Makes one report of the reports of several generators.",
    discussion: """
      Adds up the histograms that loads with --part have written, so the percentiles are those of all operations. Exits \
      with status 99 if an --assert is missed, here or in a part, or if a part was interrupted.
      The slowest 1 %, the cost and the rate at which Amazon would throttle are only in the reports of the parts.
      Example:
        gantry load --workload put --rate 4000 --part 1/2 --start-at 2027-01-05T10:00:00Z --json 1.json &
        gantry load --workload put --rate 4000 --part 2/2 --start-at 2027-01-05T10:00:00Z --json 2.json; wait
        gantry load merge 1.json 2.json --assert 'p99<10ms' --html all.html
      """)

  @Argument(help: ArgumentHelp("The report of each part.", valueName: "file")) var reports: [String]
  @OptionGroup(title: "Results") var results: LoadResults
  /// `gantry load` would take these without a word.
  @OptionGroup(visibility: .private) var refused: RunResults

  func validate() throws {
    guard refused.history == nil, refused.cost.pricesPath == nil, !refused.cost.showsTable else {
      throw ValidationError("A merged report has no history and no cost. The report of each part has its own cost.")
    }
  }

  func run() async throws {
    let outputs = [("--json", results.json), ("--html", results.html)] + results.summaries.paths
    for path in reports { try OutputFile.refuseShared([("a report", path)] + outputs) }
    let files = try LoadFiles(results, refused, workload: nil)
    try await files.summaries.collect("load") { suites in
      var report = try RunMerger(reports.map { ($0, try RunReport(file: $0)) }).report
      let assertions = try results.parsedAssertions(kinds: report.operations.map(\.kind))
      report.assertions += try assertions.map { try $0.result(in: report) }
      try files.publish(report, showsCostTable: false)
      Terminal.note("merged \(reports.count) parts; their own reports have the slowest 1 %, the cost and the forecast")
      suites.append(report.checks)
      if report.isInterrupted || report.assertions.contains(where: { !$0.isHeld }) { throw ExitCode(99) }
    }
  }
}
