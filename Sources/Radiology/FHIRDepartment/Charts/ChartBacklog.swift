internal import Logging
internal import Synchronization
internal import Telemetry

/// The charts that must be read again, and how far behind the resources are.
final class ChartBacklog: Sendable {
  private struct Entry {
    let since = ContinuousClock.now
    var retry: ContinuousClock.Instant?
    var failure: String?
  }

  private struct State {
    var entries: [String: Entry] = [:]
    /// Changes before this are shown, or are among the entries.
    var knownUntil = ContinuousClock.now
    var trouble: String?
  }

  private let state = Mutex(State())
  private let failures: Counter
  private let logger: Logger

  init(registry: inout MetricRegistry, logger: Logger) {
    self.logger = logger
    failures = registry.counter("gantry_fhir_department_failures_total", help: "Failed attempts to show charts.")
    registry.sampledGauge("gantry_fhir_department_lag_seconds", help: "How far the resources may be behind.") {
      self.lag / .seconds(1)
    }
    registry.sampledGauge("gantry_fhir_department_waiting_charts", help: "Charts that must be read again.") {
      Double(self.state.withLock { $0.entries.count })
    }
    registry.sampledGauge("gantry_fhir_department_failing_charts", help: "Charts that cannot be shown.") {
      Double(self.reasons.count)
    }
  }

  /// For a command, which has no metrics and no log.
  static func unobserved() -> ChartBacklog {
    var registry = MetricRegistry()
    return ChartBacklog(registry: &registry, logger: Logger(label: "charts") { _ in SwiftLogNoOpLogHandler() })
  }

  var isEmpty: Bool { state.withLock { $0.entries.isEmpty } }

  var warnings: [String] {
    let (trouble, reasons) = (state.withLock { $0.trouble }, reasons)
    return [
      trouble.map { "the department's resources are not updated: \($0)" },
      reasons.min().map { "\(reasons.count) of the department's charts cannot be shown: \($0)" },
    ].compactMap(\.self)
  }

  /// The charts for each of the next commits. One that has failed is alone, so that it holds up no other.
  var due: [[String]] {
    let (entries, now) = (state.withLock { $0.entries }, ContinuousClock.now)
    let fresh = entries.filter { $0.value.retry == nil }.sorted { $0.value.since < $1.value.since }
    let retries = entries.compactMap { patient, entry in entry.retry.map { ($0, patient) } }.filter { $0.0 <= now }
    let batch = fresh.prefix(ChartLimits.commitChartsMax).map(\.key)
    return (batch.isEmpty ? [] : [batch]) + retries.sorted(by: <).prefix(ChartLimits.retriesMax).map { [$0.1] }
  }

  var hasRoom: Bool { state.withLock { $0.entries.values.count { $0.retry == nil } } < ChartLimits.commitChartsMax }

  /// Whether the stream may not have told yet of other charts that changed with this one.
  func isNew(_ patient: String) -> Bool {
    state.withLock { $0.entries[patient] }.map { .now - $0.since < ChartLimits.moveWait } ?? false
  }

  func add(_ patients: some Sequence<String>) {
    for patient in patients {
      state.withLock {
        if $0.entries[patient] == nil { $0.entries[patient] = Entry() } else { $0.entries[patient]?.retry? = .now }
      }
    }
  }

  func finish(_ patients: [String]) { state.withLock { for patient in patients { $0.entries[patient] = nil } } }

  func postpone(_ patient: String, after error: any Error) {
    var entry = state.withLock { $0.entries[patient] } ?? Entry()
    let waited = ContinuousClock.now - entry.since
    entry.retry = .now + min(.milliseconds(200) + waited / 4, ChartLimits.retryPauseMax)
    if !(error is ChartFamily.Unsettled) || waited > ChartLimits.mergeWaitMax {
      if !reasons.contains("\(error)") { logger.warning("a chart cannot be shown", metadata: ["reason": "\(error)"]) }
      entry.failure = "\(error)"
      failures.add()
    }
    state.withLock { $0.entries[patient] = entry }
  }

  func note(knownUntil moment: ContinuousClock.Instant) { state.withLock { $0.knownUntil = moment } }

  /// - Parameter trouble: stops all charts; nil when it is over.
  func note(trouble: String?) {
    let earlier = state.withLock { exchange(&$0.trouble, with: trouble) }
    guard let trouble else { return }
    failures.add()
    if trouble != earlier { logger.warning("waiting to show the department", metadata: ["reason": "\(trouble)"]) }
  }

  private var reasons: [String] { state.withLock { $0.entries.values.compactMap(\.failure) } }

  private var lag: Duration {
    state.withLock { .now - $0.entries.values.filter { $0.failure == nil }.map(\.since).reduce($0.knownUntil, min) }
  }
}
