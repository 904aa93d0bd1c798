internal import Client
internal import Glibc
public import Logging
public import PostgreSQL
internal import Streams

/// A sink: mirrors one table of any endpoint to PostgreSQL, with exactly-once effect.
public struct Sink: Sendable {
  /// After it another endpoint is asked, or the same one again.
  private static let answerTimeoutMs = 5_000

  private let plan: SinkPlan
  private let client: DynamoClient
  private let http: HTTPClient
  private let metrics: SinkMetrics
  private let logger: Logger

  /// - Parameters:
  ///   - endpoint: a URL of the API, or several with commas between them, which are used one after the other as each
  ///     fails. Credentials come from the environment, of an https endpoint's also from profile files and from an address
  ///     that the environment names; without them requests are not signed.
  ///   - streamsEndpoint: where the table's stream is read; nil: at the same endpoint, or where Amazon has the streams of its
  ///     own ones.
  ///   - mapping: nil mirrors items only.
  ///   - awaitsTable: whether a table that is not there yet is waited for.
  ///   - createsTables: whether the mapping's tables are made in PostgreSQL where they are missing.
  ///   - connectionsMax: to PostgreSQL; at least two.
  public init(
    endpoint: String, streamsEndpoint: String? = nil, region: String, table: String, postgres: PostgresTarget,
    mapping: Mapping?, awaitsTable: Bool = false, createsTables: Bool = false, connectionsMax: Int = 8,
    metrics: SinkMetrics, logger: Logger
  ) throws {
    let endpoints: [Endpoint]
    let streams: [Endpoint]?
    do {
      endpoints = try Endpoint.list(endpoint)
      streams = try streamsEndpoint.map { text throws(EndpointError) in try Endpoint.list(text) }
    } catch { throw SinkError(error.description) }
    http = HTTPClient()
    client = DynamoClient(
      endpoints: endpoints, streams: try streams ?? ServiceConnection.streams(of: endpoints), region: region,
      source: try ServiceConnection.credentials(for: endpoints + (streams ?? [])), http: http,
      retries: RetryPolicy(attemptsMax: 3, firstDelayMs: 20, delayMsMax: 200), timeoutMs: Self.answerTimeoutMs)
    plan = SinkPlan(
      table: table, target: postgres, mapping: mapping ?? .none,
      residencyKey: AWSCredentials.variable(MappingResidency.keyVariable), owner: Self.owner(),
      awaitsTable: awaitsTable, createsTables: createsTables,
      pace: endpoints.contains { AmazonHost.isAmazon($0.host) } ? .amazon : PollPace(),
      connectionsMax: connectionsMax)
    self.metrics = metrics
    self.logger = logger
  }

  /// Runs until the task is cancelled; throws where only a person can help.
  public func run() async throws {
    let runner = SinkRunner(plan, api: HTTPStreams(client: client), metrics: metrics, logger: logger)
    do {
      try await runner.run()
    } catch {
      await http.shutDown()
      throw error
    }
    await http.shutDown()
  }

  /// The machine's name, the process and a number that no earlier process of that number had.
  private static func owner() -> String {
    var name = [CChar](repeating: 0, count: 256)
    gethostname(&name, name.count - 1)
    let host = name.withUnsafeBufferPointer { String(cString: $0.baseAddress!) }
    return "\(host)-\(getpid())-\(String(UInt32.random(in: 0...UInt32.max), radix: 16))"
  }
}
