internal import Glibc
public import Logging
public import NIOCore
internal import NIOSSL
internal import Synchronization

/// The files with which a process or an operator proves to be a member of a cluster.
public struct MemberFiles: Hashable, Sendable {
  /// Only members have this DNS name in their certificates. No public authority may issue it.
  public static let name: String = "member.gantry.internal"
  public static let certificateVariable: String = "GANTRY_MEMBER_CERTIFICATE"
  public static let authorityVariable: String = "GANTRY_MEMBER_AUTHORITY"

  /// For clients of the API that belong to a cluster, such as its sink. Nil if the certificate's variable is empty.
  public static var ofEnvironment: MemberFiles? {
    guard let file: String = getenv(certificateVariable).map({ String(cString: $0) }), !file.isEmpty else { return nil }
    let authority: String = getenv(authorityVariable).map { String(cString: $0) } ?? "$\(authorityVariable)"
    return MemberFiles(certificate: file, key: file, authority: authority)
  }

  public let certificate: String
  public let key: String
  public let authority: String
  /// For a client that only reads admin ports: a monitor's certificate will do.
  public var mayBeOfMonitor: Bool = false

  public init(certificate: String, key: String, authority: String) {
    (self.certificate, self.key, self.authority) = (certificate, key, authority)
  }
}

/// Mutual TLS 1.3 between the members of a cluster.
public struct MemberTLS: Sendable {
  struct Loaded: Sendable {
    let context: NIOSSLContext
    /// For clients of the API, which have no certificates.
    let openContext: NIOSSLContext
    let expiry: Int
    let authorityExpiry: Int
  }

  /// Servers and clients of a process share the last good state of their files.
  private static let known: Mutex<[MemberFiles: WatchedFiles<Loaded>]> = Mutex([:])

  let files: WatchedFiles<Loaded>

  /// - Parameter logger: hears of changed files, if this is their first use in the process.
  public init(_ paths: MemberFiles, logger: Logger? = nil) throws(TLSFailure) {
    if let kept: WatchedFiles<Loaded> = Self.known.withLock({ $0[paths] }) {
      files = kept
      return
    }
    let made: WatchedFiles<Loaded> = try WatchedFiles([paths.certificate, paths.key, paths.authority], logger: logger) {
      () throws(TLSFailure) -> Loaded in
      try Self.load(paths)
    } expiries: {
      [(paths.certificate, $0.expiry), (paths.authority, $0.authorityExpiry)]
    }
    Self.known.withLock { $0[paths] = made }
    files = made
  }

  /// Of the certificate in use, in seconds since 1970.
  public var expiry: Int { files.current.expiry }
  /// The earliest of all trusted authorities.
  public var authorityExpiry: Int { files.current.authorityExpiry }
  public var areFilesRefused: Bool { files.areRefused }

  /// Begins TLS as the client of a connected channel. Nothing is sent unless the server is a member. On the channel's loop.
  @discardableResult
  public func connect(_ channel: any Channel, timeout: TimeAmount) -> EventLoopFuture<Void> {
    TLSWatch.connect(channel, files.current.context, name: MemberFiles.name, needsMember: true, timeout: timeout)
  }

  /// Whether the peer has proved to be a member; nil if it showed no certificate. On the channel's loop.
  public static func isMember(peerOf channel: any Channel) -> Bool? {
    (try? channel.pipeline.syncOperations.nioSSL_peerCertificate())?.isOfMember
  }

  private static func load(_ paths: MemberFiles) throws(TLSFailure) -> Loaded {
    let own: PEMFile = try PEMFile(paths.certificate)
    let authorities: PEMFile = try PEMFile(paths.authority)
    var configuration: TLSConfiguration = try own.configuration(key: paths.key)
    guard own.isOfMember || paths.mayBeOfMonitor else {
      throw TLSFailure("\(own.path) lacks the name \(MemberFiles.name); make one with: gantry certificates issue NAME")
    }
    if let reason: String = own.refusal(by: authorities) {
      throw TLSFailure("\(own.path) is not valid under the authorities in \(authorities.path): \(reason)")
    }
    var open: TLSConfiguration = configuration
    open.applicationProtocols = ServerTLS.httpProtocols
    configuration.minimumTLSVersion = .tlsv13
    configuration.demandCertificate(of: authorities)
    return Loaded(
      context: try own.context(configuration), openContext: try own.context(open), expiry: own.expiries[0],
      authorityExpiry: authorities.expiries.min() ?? 0)
  }
}
