internal import Client
internal import DocumentKit
package import Gateway
package import Logging
internal import OS
internal import Records
package import ServiceKit
internal import Streams
internal import Synchronization
internal import Telemetry

/// Files the reports of the whole table, and then those that change. It keeps no checkpoint: the items say what is filed.
package final class FilingClerk: Sendable {
  private struct State {
    var isReady = false
    var trouble: String?
    /// The charts to try again. A nil reason means that another writer came first.
    var postponed: [String: (until: ContinuousClock.Instant, reason: String?)] = [:]
  }

  private static let idlePause = Duration.milliseconds(100)
  private static let retryPause = Duration.seconds(1)
  /// In one round, so that a long outage of the store does not load the table.
  private static let retriesMax = 4

  private let service: ServiceConnection
  private let table: String
  private let bucket: DocumentBucket
  private let filer: ReportFiler
  private let printer: ReportPrinter
  private let logger: Logger
  private let state = Mutex(State())

  package init(_ settings: FilingSettings, logger: Logger) throws {
    let printer = try ReportPrinter(fontPath: settings.font, zone: settings.timeZone)
    service = try ServiceConnection(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint, region: settings.region)
    bucket = try DocumentBucket(settings.bucket, endpoint: settings.documents, region: settings.region, logger: logger)
    filer = ReportFiler(RecordTable(settings.table, service.client), bucket) { try printer.print($0) }
    (table, self.printer, self.logger) = (settings.table, printer, logger)
  }

  /// Adds its health checks and its metric.
  package func register(in process: inout ServiceProcess, documents: String) throws {
    process.health.add("table", "the stream of \(table)") { [self] in _ = try await service.stream(of: table) }
    try DocumentProbes.add(store: documents, http: service.http, isVital: true, to: process.health)
    process.registry.sampledGauge("gantry_filing_failing_charts", help: "Charts whose reports could not be filed.") {
      Double(self.state.withLock { $0.postponed.values.count { $0.reason != nil } })
    }
  }

  package var isReady: Bool { state.withLock { $0.isReady } }

  package var warnings: [String] {
    let reason = state.withLock { $0.trouble ?? $0.postponed.values.lazy.compactMap(\.reason).first }
    return (reason.map { ["reports wait for their PDFs: \($0)"] } ?? []) + printer.warnings
  }

  /// Outlasts every failure of the table and the store.
  package func run() async throws {
    while true {
      do { try await follow() } catch {
        let earlier = state.withLock { exchange(&$0, with: State(trouble: "\(error)")) }
        if earlier.trouble != "\(error)" { logger.warning("waiting to file reports", metadata: ["reason": "\(error)"]) }
      }
      try await TaskTimer.sleep(for: Self.retryPause)
    }
  }

  private func follow() async throws {
    let feed = try await ChartFeed(service, table: table, logger: logger, chart: ReportChanges.chart)
    try await bucket.prepare()
    state.withLock { $0 = State(isReady: true) }
    try await feed.run { try await self.work(feed) }
  }

  /// One task writes all PDFs, so an older one never lands on a newer one. New reports do not wait for the scan.
  private func work(_ feed: ChartFeed) async throws {
    try await filer.forEachChart { try await file(feed.takeChanged().union([$0]), scanned: $0) }
    logger.info("the table was searched for reports")
    while true {
      try await file(feed.takeChanged())
      try await TaskTimer.sleep(for: Self.idlePause)
    }
  }

  private func file(_ charts: Set<String>, scanned: String? = nil) async throws {
    let now = ContinuousClock.now
    let due = state.withLock { $0.postponed.filter { $0.value.until <= now } }.sorted {
      $0.value.until < $1.value.until
    }
    for chart in charts.union(due.prefix(Self.retriesMax).map(\.key)) {
      try Task.checkCancellation()
      do {
        // The attempt that was postponed may have been the scan's.
        let asksBucket = chart == scanned || state.withLock { $0.postponed[chart] != nil }
        let isDone = try await filer.file(chart: chart, asksBucket: asksBucket)
        state.withLock { $0.postponed[chart] = isDone ? nil : (.now + Self.idlePause, nil) }
      } catch {
        let earlier = state.withLock { $0.postponed.updateValue((.now + Self.retryPause, "\(error)"), forKey: chart) }
        if earlier?.reason == nil { logger.warning("a report waits for its PDF", metadata: ["reason": "\(error)"]) }
      }
    }
  }
}
