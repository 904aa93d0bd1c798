internal import FHIRKit
internal import FHIRModel
package import FHIRStore
internal import OS
package import ReportCodes
package import StoreSupport
internal import Synchronization
package import Telemetry

/// Follows the documents of datastores, and codes them. PDFs and scans have a task of their own, so text never waits.
package final class ReportCoder: Sendable {
  private static let pause = Duration.milliseconds(250)

  private let coder: DocumentCoder
  private let queue = CodingQueue()
  private let feeds = Mutex([String: DocumentFeed]())
  private let backlog: Gauge

  package init(_ stores: ResourceStores, files: ChartFiles, registry: inout MetricRegistry) throws {
    let counters = CodingResult.Status.allCases.reduce(into: [CodingResult.Status: Counter]()) {
      $0[$1] = registry.counter(
        "gantry_fhir_coding_results_total", help: "Results written to documents.", labels: [("status", $1.rawValue)])
    }
    coder = DocumentCoder(
      stores: stores, department: files,
      table: try CodeTable(paths: stores.settings.terms), counters: counters)
    backlog = registry.gauge(
      "gantry_fhir_coding_backlog", help: "Versions from before the start that are not checked yet.")
    registry.sampledGauge("gantry_fhir_coding_queue", help: "Documents that wait for a program or another attempt.") {
      [queue] in Double(queue.count)
    }
  }

  /// - Parameter datastores: the ids of those that find codes.
  package func run(in chores: Chores, datastores: @escaping @Sendable () async throws -> [String]) async throws {
    async let _ = chores.repeating("documents wait for their codes", pause: Self.pause) { try await self.readQueued() }
    try await chores.repeating("cannot follow documents", pause: Self.pause) {
      while try await !follow(datastores()) { try Task.checkCancellation() }
    }
  }

  /// Takes one step in each datastore, also if another one fails. Returns whether all is done.
  private func follow(_ ids: [String]) async throws -> Bool {
    var (isDone, trouble) = (true, (any Error)?.none)
    for id in ids {
      do { isDone = try await follow(id) && isDone } catch { trouble = error }
    }
    feeds.withLock {
      $0 = $0.filter { ids.contains($0.key) }
      backlog.set(Int64($0.values.map(\.backlog).reduce(0, +)))
    }
    if let trouble { throw trouble }
    return isDone
  }

  private func follow(_ id: String) async throws -> Bool {
    let view = try await coder.stores[id].view()
    var feed = feeds.withLock { $0[id] } ?? DocumentFeed(view)
    var jobs = try await feed.nextChanged(in: view).map { CodingJob(datastore: id, key: $0, isBacklog: false) }
    jobs += try await feed.nextOld(in: view).map { CodingJob(datastore: id, key: $0, isBacklog: true) }
    // The queue tries again, and reports an error that lasts.
    for job in jobs where (try? await coder.codeQuickly(job, in: view)) != true {
      try Task.checkCancellation()
      queue.add(job)
    }
    feeds.withLock { $0[id] = feed }
    return feed.isDone(with: view)
  }

  private func readQueued() async throws {
    while let (job, entry) = queue.next {
      try Task.checkCancellation()
      var failure: CodingFailure?
      do { try await coder.code(job, after: entry.failure) } catch {
        let isDatastoreGone = (error as? FHIRRefusal)?.status == 404
        failure = isDatastoreGone ? nil : .passing("\(error)")
      }
      queue.finish(job, entry, failure: failure)
    }
    if let trouble = queue.trouble { throw trouble }
  }
}

extension CodeTable {
  /// The shipped table, and the site's tables in these files.
  package init(paths: [String]) throws { try self.init(siteFiles: paths.map { ($0, try InputFile($0).read()) }) }
}
