internal import Client
package import DocumentKit
internal import DocumentStore
internal import HTTPTypes
internal import HummingbirdCore
package import Logging
package import ServiceKit
internal import Streams
internal import Synchronization
package import Telemetry
internal import WebService

/// Serves the S3 API, and runs the upkeep beside it.
package final class DocumentServer: Sendable {
  private let settings: DocumentSettings
  private let client: DynamoClient
  private let responder: S3Responder
  private let upkeep: DocumentUpkeep
  private let gate: ServiceGate
  private let listener: WebListener
  private let health: ServiceHealth
  private let logger: Logger
  private let isListening = Atomic(false)

  package init(_ settings: DocumentSettings, health: ServiceHealth, registry: inout MetricRegistry, logger: Logger)
    throws
  {
    let service = try ServiceConnection(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint, region: settings.region)
    let documents = Documents(DocumentCatalogue(service.client, table: settings.table), settings)
    (self.settings, client, self.logger) = (settings, service.client, logger)
    gate = try ServiceGate(service: "s3", settings.web, connection: service)
    responder = S3Responder(documents, gate, registry: &registry, logger: logger)
    upkeep = DocumentUpkeep(documents, registry: &registry, logger: logger)
    listener = try WebListener(gate, logger: logger)
    self.health = health
    DocumentProbes.add(documents.catalogue, to: health)
    StorageCheck.add(documents, to: health)
  }

  package var isReady: Bool { isListening.load(ordering: .relaxed) }

  package var warnings: [String] { get async { await upkeep.warnings } }

  /// - Parameter announce: gets the URL once requests are served.
  package func run(announce: @escaping @Sendable (String) -> Void) async throws {
    client.declarePolling()
    try await DocumentCatalogue(client, table: settings.table).prepare(creating: settings.createsTable) {
      logger.warning("waiting for the catalogue", metadata: ["reason": "\($0)"])
    }
    try await gate.prepare(logger: logger)
    async let _ = upkeep.run()
    try await listener.run { [self] request, writer, channel in
      if let answer = await readiness(askedBy: request) { return try await answer.send(by: writer, hasBody: false) }
      try await responder.respond(to: request, by: writer, on: channel)
    } announce: { [self] url in
      isListening.store(true, ordering: .relaxed)
      announce(url)
    }
  }

  /// Tells other services whether uploads work. Nil for any other request, also for a key of that name.
  private func readiness(askedBy request: Request) async -> S3Answer? {
    let bucket = DocumentProbes.readinessBucket
    guard request.method == .get, request.head.path?.dropFirst() == bucket[...],
      (try? S3Request(request.head, hosts: settings.web.allowedHosts))?.place.bucket == bucket
    else { return nil }
    let report = await health.report()
    let works = StorageCheck.allowsUploads(report) && report.problem(of: DocumentProbes.tableCheck) == nil
    return works ? S3Answer() : S3Answer(503, headers: [DocumentProbes.notReadyHeader: "true"])
  }
}
