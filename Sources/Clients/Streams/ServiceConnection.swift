public import Client
package import Items
package import OS

/// A DynamoDB service with its streams. Endpoints and credentials are found as the sink finds them.
public struct ServiceConnection: Sendable {
  public let client: DynamoClient
  public let http: HTTPClient

  /// - Parameters:
  ///   - endpoint: URLs with commas between them. If one fails, the next is used.
  ///   - streamsEndpoint: nil: the same, or its counterpart at Amazon.
  public init(endpoint: String, streamsEndpoint: String? = nil, region: String) throws {
    let tables: [Endpoint] = try Endpoint.list(endpoint)
    let streams: [Endpoint]? = try streamsEndpoint.map { try Endpoint.list($0) } ?? Self.streams(of: tables)
    let source: CredentialSource = try Self.credentials(for: tables + (streams ?? []))
    http = HTTPClient()
    client = DynamoClient(
      endpoints: tables, streams: streams, region: region, source: source, http: http,
      retries: RetryPolicy(attemptsMax: 3, firstDelayMs: 20, delayMsMax: 200), timeoutMs: 5_000)
  }

  package init(client: DynamoClient, http: HTTPClient) { (self.client, self.http) = (client, http) }

  package var isAmazon: Bool { client.endpoints.contains { AmazonHost.isAmazon($0.host) } }

  package var api: HTTPStreams { HTTPStreams(client: client) }

  /// The ARN of the table's stream. Throws if that is off.
  package func stream(of table: String) async throws(StreamsFailure) -> String {
    let facts: TableFacts = try await api.describe(table: table)
    guard let stream: String = facts.stream, facts.viewType != nil else {
      throw .refused(
        "the table \(table) has no stream; turn it on with: aws dynamodb update-table --table-name \(table) "
          + "--endpoint-url \(client.endpoints[0]) --region \(client.region) "
          + "--stream-specification StreamEnabled=true,StreamViewType=NEW_AND_OLD_IMAGES")
    }
    return stream
  }

  package func call(
    _ operation: String, of family: APIFamily = .tables, _ request: JSONValue
  ) async throws(StreamsFailure) -> JSONValue {
    try await api.call(operation, family) { (writer: inout JSONWriter) in
      for member in request.fields {
        writer.key(member.name)
        writer.value(member.value)
      }
    }
  }

  /// Nil where they are served with the tables.
  package static func streams(of endpoints: [Endpoint]) throws(CommandError) -> [Endpoint]? {
    guard endpoints.contains(where: { AmazonHost.isAmazon($0.host) }) else { return nil }
    return try endpoints.map { endpoint throws(CommandError) in
      guard let host = AmazonHost(endpoint.host)?.streams else {
        throw CommandError(
          "\(endpoint) serves no streams, and its Streams endpoint cannot be derived; set 'streamsEndpoint' in the "
            + "settings file of --config, or give --streams-endpoint if the command has that option")
      }
      return Endpoint(host: host, port: endpoint.port, isSecure: endpoint.isSecure)
    }
  }

  /// Temporary credentials go with each request, for everybody to read where there is no TLS: only those that were put
  /// into this process's environment are used then.
  package static func credentials(for endpoints: [Endpoint]) throws(CommandError) -> CredentialSource {
    do {
      // A cluster's own process must not pick up the profiles of its user. A key file outranks them.
      let mayLookFurther: Bool =
        endpoints.first?.keyFile == nil && endpoints.allSatisfy { $0.isSecure && $0.member == nil }
      return mayLookFurther ? try CredentialSource() : CredentialSource(try AWSCredentials())
    } catch {
      throw CommandError(error.description)
    }
  }
}
