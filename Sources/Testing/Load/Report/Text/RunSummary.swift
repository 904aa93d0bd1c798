internal import ReportKit

extension RunReport {
  /// The end of a run for people: settings, a table by kind of operation, what went wrong, costs, assertions.
  ///
  /// - Parameters:
  ///   - isColoured: only for a terminal.
  ///   - showsCostTable: without it, the cost on Amazon is one line.
  public func summary(isColoured: Bool = false, showsCostTable: Bool = false) -> String {
    var text = settings.heading + "\n" + table(\.latency)
    if settings.isOpenLoop { text += "\nservice time, from the moment of sending:\n" + table(\.serviceTime) }
    if let tail { text += "\n" + tail.text }
    text += "\n" + errorLines + emptyLine + costLines
    if !assertions.isEmpty { text += "\n" + assertionLines(isColoured: isColoured) }
    let forecastLines = (forecast?.sentences ?? []).map { $0 + "\n" }.joined()
    if rateFinding == nil, forecast != nil { text += "\n" + forecastLines }
    if let cost { text += "\n" + cost.text(showsTable: showsCostTable) }
    if cost != nil, !showsCostTable, let costCaution { text += costCaution + "\n" }
    if let rateFinding { text += "\n" + rateFinding.text + forecastLines }
    return text
  }

  /// Nil unless other generators share the load.
  var costCaution: String? {
    settings.part.flatMap { $0.count > 1 ? "This is the cost of one of \($0.count) parts." : nil }
  }

  /// Nil for a load that ran to its end.
  public var interruptionText: String? {
    guard isInterrupted else { return nil }
    let (measured, planned): (Int, Int) = (Int(elapsedMs / 1_000), Int(settings.durationMs / 1_000))
    return "interrupted after \(measured) of \(planned) s: nothing is known of the rest"
  }

  private func table(_ times: KeyPath<OperationReport, LatencySummary>) -> String {
    var table = TextTable([
      "kind", "operations", "errors", "ops/sec", "mean(ms)", "p50(ms)", "p90(ms)", "p99(ms)", "p99.9(ms)", "max(ms)",
    ])
    for operation in operations + (operations.count == 1 ? [] : [total]) {
      let summary = operation[keyPath: times]
      table.add(
        [
          operation.kind, "\(operation.count)", "\(operation.errors)", Decimals.fixed(operation.perSecond, 1),
        ]
          + summary.cells(of: operation, showsP95: false))
    }
    return table.text
  }

  private var errorLines: String {
    let isForeseen = errors.contains(where: \.isExpected)
    return "errors: " + list(errors.filter { !$0.isExpected }) + "\n"
      + (isForeseen ? "errors that the workload expects: \(list(errors.filter(\.isExpected)))\n" : "")
  }

  /// No line if every read found something.
  package var emptyLine: String {
    let kinds = operations.filter { $0.empty > 0 }.map { "\($0.kind) \($0.empty) of \($0.count)" }
    return kinds.isEmpty ? "" : "reads that found nothing: \(kinds.joined(separator: ", "))\n"
  }

  private func list(_ errors: [ErrorCount]) -> String {
    errors.isEmpty ? "none" : errors.map { "\($0.type) \($0.count)" }.joined(separator: ", ")
  }

  private var costLines: String {
    var text = "retries: \(retries)\n"
    if settings.isOpenLoop { text += "scheduled but never started: \(missed)\n" + goodLine }
    if let consumedCapacity { text += "consumed capacity: \(Decimals.shortest(consumedCapacity, 1)) units\n" }
    return text + "own CPU: \(Decimals.fixed(cpuMicrosecondsPerOperation, 1)) µs an operation\n"
  }

  /// Empty where it is not known.
  package var goodLine: String {
    guard let goodShare else { return "" }
    return "answered well: \(Decimals.fixed(goodShare * 100, 3)) % of what was due (no error, within "
      + "\(Decimals.shortest(settings.answerWithinMs / 1_000, 3)) s of its time)\n"
  }

  private func assertionLines(isColoured: Bool) -> String {
    let width = assertions.map(\.text.count).max() ?? 0
    return assertions.map { result in
      let word = result.isHeld ? "held  " : "MISSED"
      let shown = isColoured ? "\u{1B}[\(result.isHeld ? 32 : 31)m\(word)\u{1B}[0m" : word
      let gap = String(repeating: " ", count: width - result.text.count)
      return "\(shown)  \(result.text)\(gap)  measured: \(result.measured)\n"
    }.joined()
  }
}

extension LatencySummary {
  /// From the mean to the maximum. A percentile is left out if less than one operation lies beyond it.
  func cells(of operation: OperationReport, showsP95: Bool) -> [String] {
    let middle = [(meanMs, 1), (p50Ms, 1), (p90Ms, 10)] + (showsP95 ? [(p95Ms, 20)] : [])
    return (middle + [(p99Ms, 100), (p999Ms, 1_000), (maxMs, 1)]).map { ms, countMin in
      operation.count >= countMin ? Decimals.fixed(ms, 2) : "-"
    }
  }
}
