internal import Client
internal import NIOCore
internal import NIOHTTP1

/// Signs requests that the proxy has changed or made, with the key that the user's command has too.
///
/// Other requests pass unchanged. Otherwise everybody on the machine could use the key through the proxy.
final class ProxySigning {
  private final class Owner: SignatureOwner {
    let secretKey: String

    init(_ secretKey: String) { self.secretKey = secretKey }
  }

  private let credentials: AWSCredentials
  private let verifier: SignatureVerifier = SignatureVerifier()

  /// Nil if the endpoint has no key.
  init?(for endpoint: Endpoint?) {
    guard let credentials = endpoint?.storedKey else { return nil }
    self.credentials = credentials
  }

  /// Whether the request is a DynamoDB call that this key has signed.
  func hasSigned(_ request: ProxiedRequest) -> Bool {
    let found: SignatureVerifier.Credential? = try? verifier.verify(
      request.head, body: ByteBuffer(bytes: request.body), nowSeconds: SigningTime.now.secondsSince1970
    ) { $0.accessKey == credentials.accessKey && $0.service == "dynamodb" ? Owner(credentials.secretKey) : nil }
    return found != nil
  }

  func sign(_ request: inout ProxiedRequest, for region: String) {
    var signer: SigV4Signer = SigV4Signer(credentials: credentials, region: region, service: "dynamodb")
    let signed: [(name: String, value: String)] = request.head.headers.filter {
      ["host", "x-amz-target"].contains($0.name.lowercased())
    }
    let added: [(name: String, value: String)] = signer.sign(
      method: "POST", path: request.head.uri, headers: signed, body: request.body, at: .now)
    for (name, value) in added { request.head.headers.replaceOrAdd(name: name, value: value) }
  }
}
