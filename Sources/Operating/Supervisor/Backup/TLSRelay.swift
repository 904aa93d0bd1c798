internal import Client
internal import NIOCore
internal import NIOPosix
internal import OS
internal import Synchronization
internal import TLS
internal import Topology

/// Takes TLS on loopback, and passes the bytes to an endpoint as Gantry's S3 client reaches it. pgBackRest itself knows
/// neither plain HTTP nor proxies, and older releases refuse a certificate for an address.
///
/// The relay signs nothing, so it gives a caller no more than the endpoint does.
struct TLSRelay: Sendable {
  static let host = "127.0.0.1"

  private static let relays = Mutex<[Endpoint: TLSRelay]>([:])
  private static let loops = MultiThreadedEventLoopGroup(numberOfThreads: 1)

  let port: Int
  /// The signer of its certificate, as PEM.
  let authority: String

  /// The relay starts at the first call, and serves until the process ends.
  static func running(for endpoint: Endpoint) throws -> TLSRelay {
    try relays.withLock { relays in
      let relay = try relays[endpoint] ?? start(endpoint)
      relays[endpoint] = relay
      return relay
    }
  }

  private static func start(_ endpoint: Endpoint) throws -> TLSRelay {
    let (tls, authority) = try newCertificate()
    let server = ServerBootstrap(group: loops).childChannelInitializer { caller in
      ClientBootstrap(group: caller.eventLoop).reach(endpoint, on: caller.eventLoop)
        .flatMap { endpoint.secure($0) }
        .flatMapThrowing {
          try $0.pipeline.syncOperations.addHandler(Forwarder(to: caller))
          try tls.install(on: caller)
          try caller.pipeline.syncOperations.addHandler(Forwarder(to: $0))
        }
    }
    return TLSRelay(port: try server.bind(host: host, port: 0).wait().localAddress?.port ?? 0, authority: authority)
  }

  private static func newCertificate() throws -> (ServerTLS, authority: String) {
    let parent = Program.ownVariables["TMPDIR"] ?? "/tmp"
    let folder = CertificateFolder("\(parent)/gantry-relay-\(UInt64.random(in: .min ... .max))")
    defer { try? Files.removeTree(folder.path) }
    try folder.create()
    var order = try CertificateOrder("relay", .edge)
    // Older releases of pgBackRest look for an address among the names.
    order.names.append("DNS:\(host)")
    try folder.issue(order, days: CertificateOrder.authorityDays)
    let tls = try ServerTLS(certificate: folder.file("relay"), key: folder.file("relay"))
    return (tls, Files.text(folder.bundlePath) ?? "")
  }

  private final class Forwarder: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let peer: any Channel

    init(to peer: any Channel) { self.peer = peer }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      peer.writeAndFlush(unwrapInboundIn(data), promise: nil)
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
      _ = peer.setOption(ChannelOptions.autoRead, value: context.channel.isWritable)
    }

    func channelInactive(context: ChannelHandlerContext) {
      // The empty write ends after all earlier ones.
      peer.writeAndFlush(ByteBuffer()).whenComplete { [peer] _ in peer.close(promise: nil) }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
  }
}
