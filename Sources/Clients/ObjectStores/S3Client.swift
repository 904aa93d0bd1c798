package import Client
internal import Environment
internal import Streams

/// Calls an S3 service from tasks. It finds the process's key and certificate as `ServiceConnection` does.
package struct S3Client: Sendable {
  /// Senders of HL7 and browsers wait meanwhile.
  private static let timeoutMs = 20_000
  private static let bytesPerMsMin = 2_000

  private let session: S3Connection.Session
  package let region: String

  /// - Parameter signingName: of another service that takes requests which are signed in the same way.
  package init(endpoint: String, region: String, signingName: String = "s3", http: HTTPClient = HTTPClient()) throws {
    let first = try Endpoint.list(endpoint)[0]
    let keys = try ServiceConnection.credentials(for: [first])
    self.init(first, region: region, signingName: signingName, http: http, keys: keys)
  }

  /// Without `keys`, only the endpoint's key file counts.
  package init(
    _ endpoint: Endpoint, region: String, signingName: String = "s3", http: HTTPClient,
    keys: CredentialSource = .init(nil)
  ) {
    session = .init(
      endpoint: endpoint, http: http, credentials: keys.preferring(keyFile: endpoint.keyFile),
      timeoutMs: Self.timeoutMs, needsKey: false, signingName: signingName)
    self.region = region
  }

  /// The answer, whatever its status. It tries once.
  package func send(_ request: HTTPRequest) async throws -> HTTPResponse {
    var session = session
    session.timeoutMs += request.body.count / Self.bytesPerMsMin
    return try await S3Connection.exchange(request, session, region: region)
  }
}
