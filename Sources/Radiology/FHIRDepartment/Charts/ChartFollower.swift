internal import FHIRKit
package import FHIRStore
internal import Items
package import Logging
internal import OS
internal import Records
package import Streams
package import Telemetry

/// Shows the department's table in the default datastore. It keeps no checkpoint, and any number may run at once.
package struct ChartFollower: Sendable {
  private static let idlePause = Duration.milliseconds(100)
  private static let retryPause = Duration.seconds(1)

  private let service: ServiceConnection
  private let table: RecordTable
  private let store: ResourceStore
  private let backlog: ChartBacklog
  private let logger: Logger

  /// Nil without the setting `orders`.
  package init?(_ stores: ResourceStores, service: ServiceConnection, registry: inout MetricRegistry, logger: Logger) {
    guard let orders = stores.settings.orders else { return nil }
    (self.service, self.logger) = (service, logger)
    (table, store) = (RecordTable(orders, service.client), stores[FHIRSettings.defaultDatastore])
    backlog = ChartBacklog(registry: &registry, logger: logger)
  }

  package var warnings: [String] { backlog.warnings }

  /// Outlasts every failure of the table and the store.
  package func run() async throws {
    while true {
      do {
        let feed = try await ChartFeed(service, table: table.name, logger: logger) { RecordKey($0).patient }
        guard try await table.hasFittingKeys() else {
          throw CommandError("the table \(table.name) needs the text keys PK and SK; name another one as 'orders'")
        }
        try await feed.run { try await work(feed) }
        try await TaskTimer.sleep(for: Self.retryPause)
      } catch {
        try await pause(after: error)
      }
    }
  }

  /// Returns if all charts must be read again.
  private func work(_ feed: ChartFeed) async throws {
    var watch = try await ChartWatch(store)
    let allergies = try await AllergyCopier(store, table: table, from: watch.view)
    let writer = ChartWriter(table: table, store: store, backlog: backlog, allergies: allergies)
    var sweep: ChartSweep? = ChartSweep(service, table: table.name, store: store)
    while true {
      do {
        if sweep == nil { backlog.note(knownUntil: await feed.heardAt) }
        let changed = await feed.takeChanged()
        backlog.add(changed)
        watch.note(changed: changed)
        guard let foreign = try await watch.patients() else { return }
        backlog.add(foreign)
        backlog.add(try await allergies.changedCharts(in: watch.view, hasRoom: backlog.hasRoom))
        if backlog.hasRoom { backlog.add(try await sweep?.next() ?? []) }
        for patients in backlog.due { watch.skip(try await writer.show(patients)) }
        backlog.note(trouble: nil)
        if sweep?.isOver == true, backlog.hasRoom {
          sweep = nil
          logger.info("the department's table was read")
        }
        // Changes gather meanwhile, and share a commit.
        if sweep == nil, backlog.hasRoom { try await TaskTimer.sleep(for: Self.idlePause) }
      } catch {
        try await pause(after: error)
      }
    }
  }

  private func pause(after error: any Error) async throws {
    try Task.checkCancellation()
    backlog.note(trouble: "\(error)")
    try await TaskTimer.sleep(for: Self.retryPause)
  }
}
