internal import Environment
internal import ReportKit

extension SecondRecorder {
  /// - Parameters:
  ///   - end: of the measured time.
  ///   - unsent: by kind.
  func report(settings: RunSettings, kinds: [String], end: Instant, missed: Int, unsent: [Int]) -> RunReport {
    let elapsed = end.since(measuredStart)
    var all = Tally.Kind()
    for kind in total.measured { all.add(kind) }
    var report = RunReport(
      settings: settings, startedAt: startedAt, elapsedMs: elapsed.milliseconds,
      total: OperationReport("all", all, elapsed, settings),
      cpuMicrosecondsPerOperation: all.count > 0 ? cpu.milliseconds * 1_000 / Double(all.count) : 0)
    if report.settings.durationMs == 0 { report.settings.durationMs = report.elapsedMs }
    report.operations = zip(kinds, total.measured).map { OperationReport($0, $1, elapsed, settings) }
    for (kind, count) in unsent.enumerated() { report.operations[kind].unsent = count }
    report.total.unsent = unsent.reduce(0, +)
    report.seconds = seconds
    report.errors = total.errors.map { ErrorCount(type: $0.name, count: $1, isExpected: $0.isForeseen) }
      .sorted(by: ErrorCount.precedes)
    report.retries = total.retries
    report.consumedCapacity = total.capacityUnits > 0 ? total.capacityUnits : nil
    report.missed = missed
    report.histograms = histograms.map { seconds in
      let kinds = total.measured.map {
        RunHistograms.Kind(
          succeeded: $0.succeeded.counts(), failed: $0.failed.counts(), serviceTime: $0.serviceTime.counts())
      }
      return RunHistograms(kinds: kinds, seconds: seconds)
    }
    return report
  }
}

extension OperationReport {
  init(_ name: String, _ kind: Tally.Kind, _ elapsed: Span, _ settings: RunSettings) {
    let latency = kind.latency.summary
    self.init(
      kind: name, count: kind.count, errors: kind.errors, answeredWell: kind.answeredWell,
      perSecond: elapsed > .zero ? Double(kind.count) * 1_000 / elapsed.milliseconds : 0,
      latency: latency, serviceTime: settings.isOpenLoop ? kind.serviceTime.summary : latency, empty: kind.empty,
      refused: kind.refused,
      successLatency: kind.errors > 0 ? kind.succeeded.summary : nil)
  }
}

extension SecondReport {
  /// - Parameter interval: what was answered from `from` to `to`, of the warm-up's operations too.
  init(_ interval: Tally, from: Instant, to: Instant, measuredStart: Instant) {
    var all = Tally.Kind()
    var values: [SecondValues] = []
    for kind in interval.kinds {
      all.add(kind)
      values.append(SecondValues(kind.latency, errors: kind.errors))
    }
    let at = to >= measuredStart ? to.since(measuredStart).milliseconds : -measuredStart.since(to).milliseconds
    self.init(
      atSeconds: at / 1_000, lengthSeconds: to.since(from).milliseconds / 1_000,
      total: SecondValues(all.latency, errors: all.errors),
      kinds: values, late: all.count - all.errors - all.answeredWell)
  }
}

extension SecondValues {
  init(_ times: Times, errors: Int) {
    self.init(
      operations: times.count, errors: errors, p50Ms: times.milliseconds(at: 0.5),
      p95Ms: times.milliseconds(at: 0.95), p99Ms: times.milliseconds(at: 0.99), p999Ms: times.milliseconds(at: 0.999),
      maxMs: times.milliseconds(at: 1))
  }
}
