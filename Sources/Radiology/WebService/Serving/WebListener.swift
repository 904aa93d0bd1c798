package import HummingbirdCore
package import Logging
internal import NIOCore
internal import NIOPosix
internal import OS
internal import ServiceKit
internal import Settings
internal import TLS

/// Takes HTTP requests at a gate's address.
package struct WebListener: Sendable {
  package static let usualHeadBytesMax = 80 << 10
  private static let idleTimeout = TimeAmount.seconds(60)

  private let gate: ServiceGate
  private let headBytesMax: Int
  private let tls: ServerTLS?
  private let logger: Logger

  package init(_ gate: ServiceGate, headBytesMax: Int = usualHeadBytesMax, logger: Logger) throws {
    self.gate = gate
    self.headBytesMax = headBytesMax
    self.logger = logger
    tls = try gate.settings.certificate.map {
      try ServerTLS(certificate: $0, key: gate.settings.key ?? $0, logger: logger)
    }
  }

  /// - Parameter announce: gets the URL once requests are served.
  package func run(responder: @escaping HTTP1Channel.Responder, announce: @escaping @Sendable (String) -> Void)
    async throws
  {
    let (listen, scheme) = (gate.settings.listen, gate.settings.scheme)
    var configuration = HTTP1Channel.Configuration(idleTimeout: Self.idleTimeout)
    configuration.httpDecoder = .init(maxHeaderFieldSize: headBytesMax, maxHeaderListSize: headBytesMax)
    let http = HTTP1Channel(responder: responder, configuration: configuration)
    let server = Server(
      childChannelSetup: SecuredChannel(http: http, tls: tls, checksUser: gate.settings.localUsers.closes(listen)),
      configuration: .init(address: .hostname(listen.host, port: listen.port)),
      onServerRunning: { announce("\(scheme)://\(HostPort(host: listen.host, port: $0.localAddress?.port ?? 0))") },
      eventLoopGroup: MultiThreadedEventLoopGroup.singleton, logger: logger)
    do { try await server.run() } catch {
      throw CommandError("cannot listen on \(listen): \(error); choose another address with 'listen'")
    }
  }
}

/// HTTP/1.1 behind the cluster's TLS, which follows renewed certificates.
private struct SecuredChannel: ServerChildChannel {
  let http: HTTP1Channel
  let tls: ServerTLS?
  let checksUser: Bool

  func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<HTTP1Channel.Value> {
    channel.eventLoop.makeCompletedFuture { try tls?.install(on: channel) }
      .flatMap { _ in http.setup(channel: channel, logger: logger) }
  }

  func handle(value: HTTP1Channel.Value, logger: Logger) async {
    let refusal = checksUser ? LocalPeer(of: value.channel).refusal : nil
    await ServiceGate.$otherUserRefusal.withValue(refusal) { await http.handle(value: value, logger: logger) }
  }
}
