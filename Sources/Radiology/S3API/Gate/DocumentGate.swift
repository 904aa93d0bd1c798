internal import DocumentKit
internal import DocumentStore
internal import HTTPServer
internal import NIOCore
internal import OS
internal import Settings
internal import Streams

/// Decides which requests are served.
struct DocumentGate: Sendable {
  private let hosts: HostPolicy

  init(_ settings: DocumentSettings, service: ServiceConnection) throws {
    guard settings.listen.isLoopback || settings.insecureListen else {
      throw CommandError("everybody could read the documents at \(settings.listen); set insecureListen to allow that")
    }
    hosts = HostPolicy(allowedHosts: settings.allowedHosts)
  }

  func admit(_ request: S3Request, _ operation: S3Operation, on channel: any Channel) async throws -> GatePass {
    guard hosts.allows(request.host, local: channel.localAddress?.ipAddress) else {
      throw S3Error.denied("This host name is not among allowedHosts.")
    }
    guard request.headers["origin"] == nil else { throw S3Error.denied("Web pages may not call this service.") }
    return GatePass()
  }
}

/// The rights of one request. Without users, it may do everything.
final class GatePass {
  let checksFrames = false

  func require(_ action: String, on place: DocumentPlace) async throws {}
  func check(frame hash: [UInt8], signature: String) throws {}
  func check(trailers: [String: String]) throws {}
}
