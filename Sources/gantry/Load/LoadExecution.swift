internal import ArgumentParser
internal import Glibc
internal import History
internal import Load

/// Runs a load, shows each second, and writes what it came to.
struct LoadExecution {
  private let load: WorkloadRun
  private let files: LoadFiles

  init(_ load: WorkloadRun, _ files: LoadFiles) {
    self.load = load
    self.files = files
  }

  func run(kinds: [String], _ assertions: [Assertion], _ interruption: Interruption) throws -> RunReport {
    Terminal.note(load.heading.heading)
    let history: HistoryFile? = files.history.map { HistoryFile($0) }
    var report = try load.run(events(kinds, history))
    report.isInterrupted = interruption.hasBegun
    try history?.finish()
    report.assertions += try assertions.map { try $0.result(in: report) }
    if let json = files.json { try json.write(report.json) }
    if let html = files.html { try html.write(Array(report.html.utf8)) }
    try show(report)
    if report.cost == nil { Terminal.note("the cost on Amazon is unknown: no answer reported its consumed capacity") }
    return report
  }

  private func events(_ kinds: [String], _ history: HistoryFile?) -> LoadEvents {
    var events = LoadEvents()
    var lines = LiveLines(kinds: kinds)
    events.second = { Terminal.note(lines.lines(for: $0)) }
    guard let history else { return events }
    events.transactions = { (traces) throws(LoadError) in try history.append(traces.flatMap(\.record.json)) }
    var writer = HistoryWriter()
    events.history = { (entries) throws(LoadError) in
      for entry in entries { writer.append(entry) }
      try history.append(writer.take())
    }
    return events
  }

  /// Where a file goes to standard output, the summary does not stand in its way.
  private func show(_ report: RunReport) throws {
    let toStandardError =
      files.summaries.usesStandardOutput
      || [files.json, files.html, files.history].contains { $0?.isStandardOutput ?? false }
    let isColoured = isatty(toStandardError ? 2 : 1) == 1 && getenv("NO_COLOR") == nil
    let summary = report.summary(isColoured: isColoured)
    if toStandardError { return Terminal.note(summary) }
    guard Terminal.tryToPrint(summary) else { throw ExitCode.failure }
  }
}
