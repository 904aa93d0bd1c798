public import NIOCore
internal import NIOSSL
internal import Synchronization

/// TLS for a client without a certificate. The server's certificate and name are always verified.
public struct ClientTLS: Sendable {
  private static let known: Mutex<[String?: WatchedFiles<NIOSSLContext>]> = Mutex([:])

  private let files: WatchedFiles<NIOSSLContext>

  /// - Parameter authorities: a PEM file, which is read again when it changes; nil: the system's.
  public init(authorities: String?) throws(TLSFailure) {
    if let kept: WatchedFiles<NIOSSLContext> = Self.known.withLock({ $0[authorities] }) {
      files = kept
      return
    }
    let made: WatchedFiles<NIOSSLContext> = try WatchedFiles(authorities.map { [$0] } ?? [], logger: nil) {
      () throws(TLSFailure) -> NIOSSLContext in try Self.load(authorities)
    }
    Self.known.withLock { $0[authorities] = made }
    files = made
  }

  /// Begins TLS on a connected channel. On its loop.
  public func connect(_ channel: any Channel, to host: String, timeout: TimeAmount) -> EventLoopFuture<Void> {
    // A certificate for a numeric address is checked against the address that was connected to.
    let isNumeric: Bool = (try? SocketAddress(ipAddress: host, port: 0)) != nil
    return TLSWatch.connect(channel, files.current, name: isNumeric ? nil : host, needsMember: false, timeout: timeout)
  }

  private static func load(_ authorities: String?) throws(TLSFailure) -> NIOSSLContext {
    var configuration: TLSConfiguration = .makeClientConfiguration()
    configuration.minimumTLSVersion = .tlsv12
    configuration.shutdownTimeout = .zero
    if let authorities { configuration.trustRoots = .file(authorities) }
    do {
      return try NIOSSLContext(configuration: configuration)
    } catch {
      throw TLSFailure("TLS cannot be used: \(error); is AWS_CA_BUNDLE a readable file?")
    }
  }
}
