internal import Delegation
internal import HTTPServer
internal import HTTPTypes
package import Logging
package import NIOCore
internal import OS
package import ServiceKit
internal import Settings
package import Streams

/// Decides which requests are served. Users, policies, the audit trail and error rules stay in the coordinators.
package struct ServiceGate: Sendable {
  /// Why the connection of this task is served only with a user's key. Nil if it needs none.
  @TaskLocal static var otherUserRefusal: String?

  /// Its name in signatures and policies.
  let service: String
  let settings: ListenSettings
  let authority: AccessAuthority
  let cors: CORSPolicy
  /// The address is off loopback.
  let needsUsers: Bool
  private let hosts: HostPolicy
  private let exposure: CommandError

  package init(service: String, _ settings: ListenSettings, connection: ServiceConnection) throws {
    (self.service, self.settings, authority) = (service, settings, AccessAuthority(connection))
    needsUsers = !settings.listen.isLoopback && !settings.insecureListen
    hosts = HostPolicy(allowedHosts: settings.allowedHosts + [settings.listen.host])
    cors = CORSPolicy(origins: settings.corsOrigins)
    exposure = CommandError(
      "everybody could read the data at \(settings.listen); use a certificate and a cluster with authentication, "
        + "or set insecureListen")
    guard isSecure || !needsUsers else { throw exposure }
  }

  var isSecure: Bool { settings.certificate != nil }

  /// Whether every request may pass without a question.
  package var isOpen: Bool { authority.isOpen && !needsUsers && Self.otherUserRefusal == nil }

  /// Waits until a coordinator answers the service's questions.
  package func prepare(logger: Logger) async throws {
    for attempt in 1... {
      do {
        if try await identify(ServiceCaller(address: "", isSecure: isSecure)) != .anybody || !needsUsers { return }
        break
      } catch {
        if attempt % 60 == 2 { logger.warning("cannot check callers yet", metadata: ["reason": "\(error)"]) }
      }
      try await TaskTimer.sleep(for: .seconds(1))
    }
    throw exposure
  }

  /// No counter, error rule or audit entry notices this question.
  func identify(_ caller: ServiceCaller) async throws -> AccessVerdict.Caller {
    try await ask(caller.question(about: "", of: service)).caller
  }

  func ask(_ question: AccessQuestion) async throws -> AccessVerdict {
    do { return try await authority.decide(question) } catch { throw ServicePass.Failure(cause: error) }
  }

  /// - Parameter names: what the header Host may mean. One must be allowed.
  package func requireHost(_ names: [String], on channel: any Channel) throws {
    guard names.contains(where: { hosts.allows($0, local: channel.localAddress?.ipAddress) }) else {
      throw WebError.denied("This host name is not among allowedHosts.")
    }
  }

  /// Keeps foreign web pages out. The caller has no key yet.
  ///
  /// - Parameter allowsPage: the service has its own rules for this request's origin.
  package func caller(of head: WebHead, to names: [String], on channel: any Channel, allowsPage: Bool = false) throws
    -> ServiceCaller
  {
    try requireHost(names, on: channel)
    // A browser lets a foreign page read no answer, and send no write but a plain POST. It may add a password.
    if let origin = head.headers["origin"], !allowsPage, !cors.allows(origin), head.sent.method == .post,
      head.headers["authorization"]?.hasPrefix("AWS") != true
    {
      throw WebError.denied("A POST from this web page needs a signature in the header Authorization.")
    }
    // A policy may deny an address, which a client could hide by closing its connection.
    guard let address = channel.remoteAddress?.ipAddress else { throw WebError.denied("The connection was closed.") }
    return ServiceCaller(address: address, isSecure: isSecure)
  }
}
