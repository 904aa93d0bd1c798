internal import Dates
internal import Environment
internal import ReportKit

/// Makes one report of the reports of all parts of a load. Pure.
package struct RunMerger {
  /// The seconds of the parts are added by their numbers.
  private static let startGapMsMax: Int64 = 1_000

  private let parts: [RunReport]
  private var first: RunReport { parts[0] }

  /// - Parameter reports: each with the name of its file.
  /// - Throws: unless they are all parts of one load, each once.
  package init(_ reports: [(name: String, report: RunReport)]) throws(LoadError) {
    parts = reports.map(\.report)
    for (name, report) in reports {
      guard report.settings.part != nil, let histograms = report.histograms else {
        throw LoadError("\(name) has no histograms: run each load with --part, such as --part 1/\(reports.count)")
      }
      guard histograms.kinds.count == report.operations.count, histograms.seconds.count == report.seconds.count,
        histograms.seconds.allSatisfy({ $0.count == report.operations.count })
      else { throw LoadError("the histograms of \(name) do not fit its operations and seconds") }
      if let what = difference(to: report) { throw LoadError("\(reports[0].name) and \(name) differ in \(what)") }
    }
    let count = first.settings.part?.count ?? 0
    let numbers = parts.compactMap(\.settings.part?.number).sorted()
    guard numbers.count == count, numbers.elementsEqual(1...count) else {
      let missing = (1...max(count, 1)).first { !numbers.contains($0) }
      let fault = missing.map { "part \($0)/\(count) is missing" } ?? "a part is there twice"
      throw LoadError("\(fault); name the report of each part once")
    }
  }

  private func difference(to other: RunReport) -> String? {
    let left = first.settings
    let right = other.settings
    let starts = [first, other].map { (Timestamp($0.startedAt)?.microseconds ?? 0) / 1_000 }
    let checks = [
      ("their number of parts", left.part?.count == right.part?.count),
      ("their workload", left.workload.split(separator: "/").last == right.workload.split(separator: "/").last),
      ("their operations", first.operations.map(\.kind) == other.operations.map(\.kind)),
      ("their seed or --set", left.seed == right.seed && left.overrides?.sorted() == right.overrides?.sorted()),
      ("their schedule", left.rate == right.rate && left.stages == right.stages && left.warmUpMs == right.warmUpMs),
      ("their duration", left.rate == nil || left.durationMs == right.durationMs),
      ("--answer-within", left.answerWithinMs == right.answerWithinMs),
      ("their start; give all parts the same --start-at", abs(starts[0] - starts[1]) <= Self.startGapMsMax),
    ]
    return checks.first { !$0.1 }?.0
  }

  /// Without assertions, except those that a part has missed.
  package var report: RunReport {
    var settings = first.settings
    settings.part = nil
    settings.clients = sum(\.settings.clients)
    settings.clientsMax = settings.clientsMax.map { _ in sum { $0.settings.clientsMax ?? 0 } }
    for endpoint in parts.flatMap(\.settings.endpoints) where !settings.endpoints.contains(endpoint) {
      settings.endpoints.append(endpoint)
    }
    let elapsedMs = parts.map(\.elapsedMs).max() ?? 0
    let elapsed = Span(nanoseconds: UInt64(min(elapsedMs, 1e12) * 1e6))
    let kinds = first.operations.indices.map(kind)
    let all = kinds.reduce(into: Tally.Kind()) { $0.add($1) }
    let cpu = sum { $0.cpuMicrosecondsPerOperation * Double($0.total.count) }
    var report = RunReport(
      settings: settings, startedAt: parts.map(\.startedAt).min() ?? "", elapsedMs: elapsedMs,
      total: OperationReport("all", all, elapsed, settings),
      cpuMicrosecondsPerOperation: cpu / Double(max(all.count, 1)))
    report.operations = kinds.indices.map { place in
      var operation = OperationReport(first.operations[place].kind, kinds[place], elapsed, settings)
      operation.unsent = sum { $0.operations[place].unsent }
      return operation
    }
    report.total.unsent = sum(\.total.unsent)
    report.seconds = (0..<(parts.map(\.seconds.count).max() ?? 0)).map(second)
    report.errors = errors
    report.isInterrupted = parts.contains(where: \.isInterrupted)
    report.retries = sum(\.retries)
    report.missed = sum(\.missed)
    report.consumedCapacity = first.consumedCapacity.map { _ in sum { $0.consumedCapacity ?? 0 } }
    for part in parts {
      report.assertions += part.assertions.filter { !$0.isHeld }.map {
        AssertionResult(
          text: "part \(part.settings.part?.number ?? 0): \($0.text)", isHeld: false, measured: $0.measured)
      }
    }
    return report
  }

  private func sum<Value: AdditiveArithmetic>(_ value: (RunReport) -> Value) -> Value {
    parts.reduce(.zero) { $0 + value($1) }
  }

  private func kind(_ place: Int) -> Tally.Kind {
    var kind = Tally.Kind()
    for counts in parts.compactMap({ $0.histograms?.kinds[place] }) {
      kind.succeeded.add(counts.succeeded)
      kind.failed.add(counts.failed)
      kind.serviceTime.add(counts.serviceTime)
    }
    kind.empty = sum { $0.operations[place].empty }
    kind.refused = sum { $0.operations[place].refused }
    kind.answeredWell = sum { $0.operations[place].answeredWell ?? 0 }
    return kind
  }

  private func second(_ number: Int) -> SecondReport {
    let present = parts.filter { number < $0.seconds.count }
    let own = present.map { $0.seconds[number] }
    var all = Times()
    var second = own.max { $0.lengthSeconds < $1.lengthSeconds } ?? own[0]
    for place in second.kinds.indices {
      var times = Times()
      for part in present { times.add(part.histograms?.seconds[number][place] ?? []) }
      all.add(times)
      second.kinds[place] = SecondValues(times, errors: own.reduce(0) { $0 + $1.kinds[place].errors })
    }
    second.total = SecondValues(all, errors: own.reduce(0) { $0 + $1.total.errors })
    second.backlog = Backlog(
      operations: own.reduce(0) { $0 + $1.backlog.operations }, unsent: own.reduce(0) { $0 + $1.backlog.unsent },
      longestMs: own.map(\.backlog.longestMs).max() ?? 0)
    return second
  }

  private var errors: [ErrorCount] {
    var merged: [ErrorCount] = []
    for error in parts.flatMap(\.errors) {
      if let place = merged.firstIndex(where: { $0.type == error.type && $0.isExpected == error.isExpected }) {
        merged[place].count += error.count
      } else {
        merged.append(error)
      }
    }
    return merged.sorted(by: ErrorCount.precedes)
  }
}
