public import Client
package import Items
package import Sink

/// A DynamoDB service with its streams. Endpoints and credentials are found as the sink finds them.
public struct ServiceConnection: Sendable {
  public let client: DynamoClient
  public let http: HTTPClient

  /// - Parameters:
  ///   - endpoint: URLs with commas between them. If one fails, the next is used.
  ///   - streamsEndpoint: nil: the same, or its counterpart at Amazon.
  public init(endpoint: String, streamsEndpoint: String? = nil, region: String) throws {
    let tables: [Endpoint] = try Endpoint.list(endpoint)
    let streams: [Endpoint]? = try streamsEndpoint.map { try Endpoint.list($0) } ?? Sink.streams(of: tables)
    let source: CredentialSource = try Sink.credentials(for: tables + (streams ?? []))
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
}
