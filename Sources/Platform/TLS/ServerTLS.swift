public import Logging
public import NIOCore
internal import NIOSSL

/// TLS for the connections of a listener. Each new connection uses the newest good state of the files.
public struct ServerTLS: Sendable {
  public enum Callers: Sendable {
    case members
    /// Everybody with a client certificate of the cluster's authority.
    case membersAndMonitors
    /// Clients of HTTP. Those that ask for ``MemberFiles/name`` must be members.
    case anybody
  }

  public static let httpProtocols: [String] = ["h2", "http/1.1"]

  private struct Loaded: Sendable {
    let context: NIOSSLContext
    let expiry: Int
  }

  private enum Audience: Sendable {
    case anybody(WatchedFiles<Loaded>, members: MemberTLS?)
    case cluster(MemberTLS, Callers)
  }

  /// Called for each connection that began a handshake and did not complete it.
  public var onFailure: @Sendable () -> Void = {}

  private let audience: Audience

  /// - Parameters:
  ///   - certificate: a PEM file with the chain. `key` may be the same file.
  ///   - clientAuthorities: a PEM file. If it is given, clients need a certificate that one of them signed.
  ///   - protocols: for ALPN, the preferred one first.
  ///   - members: clients that ask for ``MemberFiles/name`` get mutual TLS with these files instead.
  public init(
    certificate: String, key: String, clientAuthorities: String? = nil, protocols: [String] = [],
    members: MemberTLS? = nil, logger: Logger? = nil
  ) throws(TLSFailure) {
    let paths: [String] = [certificate, key, clientAuthorities].compactMap { $0 }
    let files: WatchedFiles<Loaded> = try WatchedFiles(paths, logger: logger) { () throws(TLSFailure) -> Loaded in
      let own: PEMFile = try PEMFile(certificate)
      var configuration: TLSConfiguration = try own.configuration(key: key)
      configuration.applicationProtocols = protocols
      if let clientAuthorities { configuration.demandCertificate(of: try PEMFile(clientAuthorities)) }
      return Loaded(context: try own.context(configuration), expiry: own.expiries[0])
    } expiries: {
      [(certificate, $0.expiry)]
    }
    audience = .anybody(files, members: members)
  }

  /// Shows a member's certificate to the given callers.
  public init(_ member: MemberTLS, for callers: Callers) { audience = .cluster(member, callers) }

  /// Of the certificate in use, in seconds since 1970.
  public var expiry: Int {
    switch audience {
    case .anybody(let files, _): files.current.expiry
    case .cluster(let member, _): member.expiry
    }
  }

  public var areFilesRefused: Bool {
    switch audience {
    case .anybody(let files, _): files.areRefused
    case .cluster(let member, _): member.areFilesRefused
    }
  }

  /// Call it on the loop of an accepted channel, before other handlers are added. The client has to speak first.
  public func install(on channel: any Channel) throws {
    let watch: TLSWatch = TLSWatch(timeout: TLSLimits.handshakeTimeout)
    try channel.pipeline.syncOperations.addHandlers(TLSGreeter(self, watch), watch)
  }

  func terms(asksForMember: Bool) -> (context: NIOSSLContext, needsMember: Bool) {
    switch audience {
    case .anybody(_, let member?) where asksForMember: (member.files.current.context, true)
    case .anybody(let files, _): (files.current.context, false)
    case .cluster(let member, .anybody) where !asksForMember: (member.files.current.openContext, false)
    case .cluster(let member, let callers): (member.files.current.context, callers != .membersAndMonitors)
    }
  }
}
