internal import Items

/// An address that hands out temporary credentials. None is asked unless a variable names it.
protocol CredentialsAddress: Sendable {
  /// - Returns: also the second since 1970 in which they expire.
  func fetch(_ http: HTTPClient) async throws(CredentialsError) -> (AWSCredentials, expiresAt: Int?)
}

/// What the addresses of containers and of machines have in common.
enum CredentialsAnswer {
  private static let timeoutMs = 2_000
  /// Beside loopback the only ones that may be asked without TLS: no network carries what goes there.
  private static let ownHosts: Set<String> = ["169.254.169.254", "169.254.170.2", "169.254.170.23", "fd00:ec2::23"]

  /// Takes `http://HOST/PATH` or `https://HOST/PATH`.
  static func place(
    in variable: String, _ text: String
  ) throws(CredentialsError) -> (endpoint: Endpoint, path: String) {
    let start = text.firstRange(of: "://")?.upperBound ?? text.startIndex
    let end = text[start...].firstIndex(of: "/") ?? text.endIndex
    guard start > text.startIndex, let endpoint = Endpoint(String(text[..<end])) else {
      throw CredentialsError(description: "\(variable) is not a URL; use http://HOST/PATH or https://HOST/PATH")
    }
    guard endpoint.isSecure || isOnThisMachine(endpoint.host) else {
      throw CredentialsError(description: "\(variable) has to be https: credentials would cross a network in clear")
    }
    return (endpoint, end == text.endIndex ? "/" : String(text[end...]))
  }

  private static func isOnThisMachine(_ host: String) -> Bool {
    let bytes = host.split(separator: ".", omittingEmptySubsequences: false).map { UInt8($0) }
    let isLoopback = bytes.count == 4 && bytes.first == 127 && !bytes.contains(nil)
    return isLoopback || host == "localhost" || host == "::1" || ownHosts.contains(host)
  }

  static func ask(_ request: HTTPRequest, _ endpoint: Endpoint, _ http: HTTPClient) async throws(CredentialsError)
    -> [UInt8]
  {
    let response: HTTPResponse
    do {
      response = try await http.send(request, to: endpoint, timeoutMs: timeoutMs)
    } catch {
      throw CredentialsError(description: "no credentials: \(error)")
    }
    guard response.status == 200 else {
      throw CredentialsError(description: "no credentials: \(endpoint) answers with HTTP \(response.status)")
    }
    return response.body
  }

  static func read(
    _ body: [UInt8], of endpoint: Endpoint
  ) throws(CredentialsError) -> (AWSCredentials, expiresAt: Int?) {
    let answer = try? JSONValue(parsing: body)
    guard let accessKey = answer?["AccessKeyId"]?.text, let secretKey = answer?["SecretAccessKey"]?.text else {
      throw CredentialsError(description: "no credentials: the answer of \(endpoint) has none")
    }
    let expiresAt = answer?["Expiration"]?.text.flatMap { SigningTime(iso8601: $0) }?.secondsSince1970
    return (AWSCredentials(accessKey: accessKey, secretKey: secretKey, sessionToken: answer?["Token"]?.text), expiresAt)
  }
}
