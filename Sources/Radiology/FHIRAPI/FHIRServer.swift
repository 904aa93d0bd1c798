internal import Client
internal import DocumentKit
internal import FHIRDepartment
package import FHIRKit
internal import FHIRModel
internal import FHIRStore
package import Logging
internal import OS
internal import PostgreSQL
package import ServiceKit
internal import StoreSupport
internal import Streams
internal import Synchronization
package import Telemetry
internal import WebService

/// Serves the datastores, and runs their background work.
package final class FHIRServer: Sendable {
  /// The longest search fits with each byte percent-encoded. Its link to the next page is a GET, also after a POST.
  private static let headBytesMax = 1 << 20

  private let stores: ResourceStores
  private let chores: Chores
  private let charts: ChartFollower?
  private let lake: HealthLake
  private let bulk: BulkRoutes
  private let coder: ReportCoder
  private let web: RouteServer
  private let logger: Logger
  private let isListening = Atomic(false)

  package init(_ settings: FHIRSettings, health: ServiceHealth, registry: inout MetricRegistry, logger: Logger) throws {
    let service = try ServiceConnection(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint, region: settings.region)
    let gate = try ServiceGate(service: FHIRService.signingName, settings.web, connection: service)
    let access = FHIRAccess(region: settings.region)
    service.client.declarePolling()
    (self.logger, chores) = (logger, Chores(logger: logger))
    stores = try ResourceStores(settings, client: service.client)
    charts = ChartFollower(stores, service: service, registry: &registry, logger: logger)
    let files = ChartFiles(stores, client: service.client)
    coder = try ReportCoder(stores, files: files, registry: &registry)
    lake = HealthLake(stores: stores, gate: gate, access: access, files: files)
    bulk = BulkRoutes(stores: stores, access: access, files: files)

    let routes = bulk.all + FHIRRoutes(stores: stores, access: access, files: files).all + lake.routes
    web = try RouteServer(
      name: "fhir", routes: routes, gate: gate, registry: &registry, logger: logger,
      headBytesMax: Self.headBytesMax, refusal: Self.refusal, errorAnswer: FHIRWire.answer(to:))

    DocumentProbes.add(stores.catalogue, to: health)
    try DocumentProbes.add(store: settings.documents, http: service.http, isVital: false, to: health)
    health.add("postgres", "PostgreSQL") { [stores] in try await stores.probePostgres() }
  }

  package var isReady: Bool { isListening.load(ordering: .relaxed) }

  package var warnings: [String] { get async { await chores.warnings + (charts?.warnings ?? []) } }

  /// - Parameter announce: gets the URL once requests are served.
  package func run(announce: @escaping @Sendable (String) -> Void) async throws {
    try await stores.prepare { logger.warning("waiting for table, bucket and index", metadata: ["reason": "\($0)"]) }
    async let _ = charts?.run()
    async let _ = coder.run(in: chores) {
      try await FHIRDatastores(self.stores).active().filter(\.findsCodes).map(\.id)
    }
    async let _ = lake.run(in: chores)
    async let _ = bulk.removeExpired(in: chores)
    async let _ = EraseCall.runJobs(of: stores, in: chores, logger: logger)
    async let _ = upgrade()

    try await web.run { [self] in
      isListening.store(true, ordering: .relaxed)
      announce($0)
    }
  }

  /// Only once, so that a server of an earlier release can run beside this one.
  private func upgrade() async throws {
    while true {
      do {
        let all = try await FHIRDatastores(stores).active().map { stores[$0.id] }
        for store in all { try await store.upgradeIndex() }
        for store in all { try await Subscriptions.markAll(in: store) }
        return
      } catch {
        logger.warning("cannot upgrade the data of an earlier release", metadata: ["reason": "\(error)"])
      }
      try await TaskTimer.sleep(for: .seconds(10))
    }
  }

  private static func refusal(for error: any Error) -> WebError? {
    if (error as? PostgresError)?.isPassing == true {
      return WebError(
        503, "ServiceUnavailable", "PostgreSQL does not serve the index. The outcome of a write is unknown.")
    }
    guard let refusal = error as? FHIRRefusal else { return nil }
    let codes = [
      403: "AccessDeniedException", 404: "ResourceNotFoundException", 412: "ConflictException",
      503: "ServiceUnavailable",
    ]
    var answer = WebError(refusal.status, codes[refusal.status] ?? "ValidationException", refusal.description)
    answer.body = refusal.issues.outcome()
    return answer
  }
}
