internal import History
internal import Load

/// Runs a load, shows each second, and writes what it came to.
struct LoadExecution {
  let files: LoadFiles
  let interruption: Interruption
  let showsCostTable: Bool

  func run(_ plan: WorkloadPlan, _ assertions: [Assertion]) throws -> RunReport {
    let load = try WorkloadRun(plan)
    atInterruption { load.stop() }
    Terminal.note(load.heading.heading)
    let history: HistoryFile? = files.history.map { HistoryFile($0) }
    var report = try load.run(events(plan.workload.kinds, history))
    try history?.finish()
    report.assertions += try assertions.map { try $0.result(in: report) }
    return try publish(report, of: plan)
  }

  func run(_ finder: RateFinder, _ plan: WorkloadPlan) throws -> RunReport {
    atInterruption { finder.stop() }
    return try publish(finder.run { Terminal.note($0) }, of: plan)
  }

  private func atInterruption(_ stop: @escaping @Sendable () -> Void) {
    interruption.act {
      Terminal.note("stopping; what was measured is reported")
      stop()
    }
  }

  private func publish(_ report: RunReport, of plan: WorkloadPlan) throws -> RunReport {
    var report = report
    report.isInterrupted = interruption.hasBegun
    report.addForecast(for: plan)
    try files.publish(report, showsCostTable: showsCostTable)
    if report.cost == nil { Terminal.note("the cost on Amazon is unknown: no answer reported its consumed capacity") }
    if let text = report.interruptionText { Terminal.note(text) }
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
}
