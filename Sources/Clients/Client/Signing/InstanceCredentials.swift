/// Where a machine of Amazon's gets the credentials of its role, in the second version of that service. It is asked only
/// if `AWS_EC2_METADATA_SERVICE_ENDPOINT` gives its address.
///
/// Source: "IMDS credential provider", AWS SDKs and tools reference guide.
struct InstanceCredentials: CredentialsAddress {
  private static let variable = "AWS_EC2_METADATA_SERVICE_ENDPOINT"
  private static let roles = "/latest/meta-data/iam/security-credentials/"

  private let endpoint: Endpoint

  /// Nil where the variable is not set, or the service is switched off (`AWS_EC2_METADATA_DISABLED`).
  init?(environment: (String) -> String?) throws(CredentialsError) {
    guard environment("AWS_EC2_METADATA_DISABLED")?.lowercased() != "true", let text = environment(Self.variable) else {
      return nil
    }
    endpoint = try CredentialsAnswer.place(in: Self.variable, text).endpoint
  }

  func fetch(_ http: HTTPClient) async throws(CredentialsError) -> (AWSCredentials, expiresAt: Int?) {
    let lifetime = [(name: "X-aws-ec2-metadata-token-ttl-seconds", value: "300")]
    let token = try await CredentialsAnswer.ask(
      HTTPRequest("PUT", "/latest/api/token", headers: lifetime), endpoint, http)
    let headers = [(name: "X-aws-ec2-metadata-token", value: String(decoding: token, as: UTF8.self))]
    let names = try await CredentialsAnswer.ask(HTTPRequest("GET", Self.roles, headers: headers), endpoint, http)
    let role = String(decoding: names.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
    let body = try await CredentialsAnswer.ask(HTTPRequest("GET", Self.roles + role, headers: headers), endpoint, http)
    return try CredentialsAnswer.read(body, of: endpoint)
  }
}
