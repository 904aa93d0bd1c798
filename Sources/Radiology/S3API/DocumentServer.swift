internal import Client
package import DocumentKit
internal import DocumentStore
internal import HummingbirdCore
package import Logging
internal import NIOCore
internal import NIOPosix
internal import OS
internal import ServiceKit
internal import Settings
internal import Streams
internal import Synchronization
internal import TLS
package import Telemetry

/// Serves the S3 API, and runs the upkeep beside it.
package final class DocumentServer: Sendable {
  private static let idleTimeout = TimeAmount.seconds(60)

  private let settings: DocumentSettings
  private let client: DynamoClient
  private let responder: S3Responder
  private let upkeep: DocumentUpkeep
  private let tls: ServerTLS?
  private let logger: Logger
  private let isListening = Atomic(false)

  package init(_ settings: DocumentSettings, registry: inout MetricRegistry, logger: Logger) throws {
    let service = try ServiceConnection(endpoint: settings.endpoint, region: settings.region)
    let documents = Documents(DocumentCatalogue(service.client, table: settings.table), settings)
    (self.settings, client, self.logger) = (settings, service.client, logger)
    responder = S3Responder(
      documents, try DocumentGate(settings, service: service), registry: &registry, logger: logger)
    upkeep = DocumentUpkeep(documents, registry: &registry, logger: logger)
    tls = try settings.web.certificate.map {
      try ServerTLS(certificate: $0, key: settings.web.key ?? $0, logger: logger)
    }
  }

  package var isReady: Bool { isListening.load(ordering: .relaxed) }

  package var warnings: [String] { get async { await upkeep.warnings } }

  /// - Parameter announce: gets the URL once requests are served.
  package func run(announce: @escaping @Sendable (String) -> Void) async throws {
    client.declarePolling()
    try await DocumentCatalogue(client, table: settings.table).prepare(creating: settings.createsTable) {
      logger.warning("waiting for the catalogue", metadata: ["reason": "\($0)"])
    }
    try await responder.gate.prepare(logger: logger)
    let http = HTTP1Channel(
      responder: { [responder] in try await responder.respond(to: $0, by: $1, on: $2) },
      configuration: .init(idleTimeout: Self.idleTimeout))
    let server = Server(
      childChannelSetup: SecuredChannel(http: http, tls: tls),
      configuration: .init(address: .hostname(settings.web.listen.host, port: settings.web.listen.port)),
      onServerRunning: { [self] channel in
        let address = HostPort(host: settings.web.listen.host, port: channel.localAddress?.port ?? 0)
        isListening.store(true, ordering: .relaxed)
        announce("\(tls == nil ? "http" : "https")://\(address)")
      }, eventLoopGroup: MultiThreadedEventLoopGroup.singleton, logger: logger)
    async let _ = upkeep.run()
    do { try await server.run() } catch {
      throw CommandError("cannot listen on \(settings.web.listen): \(error); choose another address with 'listen'")
    }
  }
}

/// HTTP/1.1 behind the cluster's TLS, which follows renewed certificates.
private struct SecuredChannel: ServerChildChannel {
  let http: HTTP1Channel
  let tls: ServerTLS?

  func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<HTTP1Channel.Value> {
    channel.eventLoop.makeCompletedFuture { try tls?.install(on: channel) }
      .flatMap { _ in http.setup(channel: channel, logger: logger) }
  }

  func handle(value: HTTP1Channel.Value, logger: Logger) async { await http.handle(value: value, logger: logger) }
}
