internal import ArgumentParser
internal import Glibc
internal import Load

/// What becomes of what was measured.
struct LoadResults: ParsableArguments {
  @Option(
    name: .customLong("assert"),
    help: ArgumentHelp(
      "A threshold; exit status 99 if one is missed: 'p99<10ms', 'errors==0', 'errors<1%', 'read.p99.9<=20ms', "
        + "'throughput>1000', 'empty==0'. Operations that were never sent or answered too late are errors too.",
      valueName: "threshold"))
  var assertions: [String] = []
  @Option(help: ArgumentHelp("Write the report as JSON; -: to standard output.", valueName: "file")) var json: String?
  @Option(help: ArgumentHelp("Write the report as one page for a browser.", valueName: "file")) var html: String?
  @OptionGroup var summaries: SummaryOptions

  /// - Parameter kinds: the workload's operations.
  func parsedAssertions(kinds: [String]) throws -> [Assertion] {
    do {
      return try assertions.map { text in
        let assertion = try Assertion(parsing: text)
        try assertion.check(kinds: kinds)
        return assertion
      }
    } catch let error as AssertionError {
      throw ValidationError("--assert \(error)")
    }
  }
}

/// The results that only a run has, and a merged report lacks.
struct RunResults: ParsableArguments {
  @Option(
    help: ArgumentHelp("Record requests and responses as a history for 'load check'.", valueName: "file"))
  var history: String?
  @OptionGroup var cost: CostOptions
}

/// The files that a load writes, opened before it begins: a path that cannot be written should not cost a run.
struct LoadFiles {
  var json: OutputFile?
  var html: OutputFile?
  var history: OutputFile?
  var summaries: SummaryFiles

  /// - Parameter workload: the path of its file; nil for a built-in one.
  init(_ results: LoadResults, _ own: RunResults, workload: String?) throws {
    try OutputFile.refuseShared(
      [
        ("--workload", workload),
        ("--json", results.json), ("--html", results.html), ("--history", own.history),
        ("--prices", own.cost.pricesPath),
      ] + results.summaries.paths)
    summaries = try results.summaries.open()
    json = try results.json.map { try OutputFile($0) }
    html = try results.html.map { try OutputFile($0) }
    history = try own.history.map { try OutputFile($0, isPrivate: true) }
  }

  /// Writes the report and prints its summary. Where a file goes to standard output, the summary does not stand in its way.
  func publish(_ report: RunReport, showsCostTable: Bool) throws {
    try json?.write(report.json)
    try html?.write(Array(report.html.utf8))
    let toStandardError =
      summaries.usesStandardOutput || [json, html, history].contains { $0?.isStandardOutput ?? false }
    let isColoured = isatty(toStandardError ? 2 : 1) == 1 && getenv("NO_COLOR") == nil
    let summary = report.summary(isColoured: isColoured, showsCostTable: showsCostTable)
    if toStandardError { return Terminal.note(summary) }
    guard Terminal.tryToPrint(summary) else { throw ExitCode.failure }
  }
}
