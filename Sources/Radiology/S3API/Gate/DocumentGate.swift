internal import Delegation
internal import DocumentKit
internal import HTTPServer
internal import HTTPTypes
internal import Logging
internal import NIOCore
internal import OS
internal import ServiceKit
internal import Settings
internal import Streams

/// Decides which requests are served. Users, policies, the audit trail and error rules stay in the coordinators.
struct DocumentGate: Sendable {
  let authority: AccessAuthority
  let isSecure: Bool
  /// The address is off loopback.
  let needsUsers: Bool
  private let hosts: HostPolicy
  private let exposure: CommandError

  init(_ settings: DocumentSettings, service: ServiceConnection) throws {
    (authority, isSecure) = (AccessAuthority(service), settings.web.certificate != nil)
    needsUsers = !settings.web.listen.isLoopback && !settings.web.insecureListen
    hosts = HostPolicy(allowedHosts: settings.web.allowedHosts + [settings.web.listen.host])
    exposure = CommandError(
      "everybody could read the documents at \(settings.web.listen); use a certificate and a cluster with authentication, "
        + "or set insecureListen")
    guard isSecure || !needsUsers else { throw exposure }
  }

  /// Waits until a coordinator answers the service's questions.
  func prepare(logger: Logger) async throws {
    let nothing = DelegatedRequest(service: "s3", operation: "", address: "", isSecure: isSecure, accessKey: nil)
    for attempt in 1... {
      do {
        if try await authority.decide(AccessQuestion(nothing)).caller != .anybody || !needsUsers { return }
        break
      } catch {
        if attempt % 60 == 2 { logger.warning("cannot check callers yet", metadata: ["reason": "\(error)"]) }
      }
      try await TaskTimer.sleep(for: .seconds(1))
    }
    throw exposure
  }

  func admit(_ request: S3Request, _ operation: S3Operation, on channel: any Channel, _ pass: GatePass) async throws {
    guard hosts.allows(request.host, local: channel.localAddress?.ipAddress) else {
      throw S3Error.denied("This host name is not among allowedHosts.")
    }
    // A browser lets a foreign page read no answer, and send no write but a plain POST.
    if request.headers["origin"] != nil, request.head.method == .post, request.headers["authorization"] == nil {
      throw S3Error.denied("A POST from a web page needs the header Authorization.")
    }
    if authority.isOpen, !needsUsers, request.linkFault == nil { return }
    // A policy may deny an address, which a client could hide by closing its connection.
    guard var address = channel.remoteAddress?.ipAddress else { throw S3Error.denied("The connection was closed.") }
    if address.hasPrefix("::ffff:") { address.removeFirst("::ffff:".count) }
    try await pass.admit(request, operation, from: address)
  }
}
