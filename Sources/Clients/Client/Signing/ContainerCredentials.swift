/// Where a container gets its credentials: a path at the agent of ECS, or else a whole URL.
///
/// Source: "Container credential provider", AWS SDKs and tools reference guide.
struct ContainerCredentials: CredentialsAddress {
  private static let relative = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"
  private static let full = "AWS_CONTAINER_CREDENTIALS_FULL_URI"
  private static let agent = Endpoint(host: "169.254.170.2", port: 80)

  let endpoint: Endpoint
  let path: String
  private let token: String?
  /// Preferred, as whoever renews the token writes it there.
  private let tokenFile: String?

  /// Nil if neither variable is set.
  init?(environment: (String) -> String?) throws(CredentialsError) {
    if let text = environment(Self.relative) {
      guard text.hasPrefix("/") else { throw CredentialsError(description: "\(Self.relative) must begin with a slash") }
      (endpoint, path) = (Self.agent, text)
    } else {
      guard let text = environment(Self.full) else { return nil }
      (endpoint, path) = try CredentialsAnswer.place(in: Self.full, text)
    }
    token = environment("AWS_CONTAINER_AUTHORIZATION_TOKEN")
    tokenFile = environment("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE")
  }

  func fetch(_ http: HTTPClient) async throws(CredentialsError) -> (AWSCredentials, expiresAt: Int?) {
    let authorization = tokenFile.flatMap { ProfileFiles.text($0) }.map { $0.filter { !$0.isNewline } } ?? token
    let headers = authorization.map { [(name: "Authorization", value: $0)] } ?? []
    let body = try await CredentialsAnswer.ask(HTTPRequest("GET", path, headers: headers), endpoint, http)
    return try CredentialsAnswer.read(body, of: endpoint)
  }
}
