internal import Synchronization

/// The services that share an endpoint and a signature's scope.
public enum APIFamily: String, Sendable {
  case tables = "DynamoDB_20120810"
  case streams = "DynamoDBStreams_20120810"
  /// Gantry's own operations on users and roles.
  case gantry = "Gantry_1"
}

/// Calls the DynamoDB JSON API of an endpoint, or of several that serve the same tables: it stays with one until that
/// fails, and goes on at the next. Without credentials requests name their region in a signature's scope but are not
/// signed: for endpoints that accept anything.
public final class DynamoClient: Sendable {
  public let region: String
  private let tables: EndpointRing
  /// The same one where tables and streams have the same endpoints.
  private let streams: EndpointRing
  private let http: HTTPClient
  private let retries: RetryPolicy
  private let timeoutMs: Int
  private let skipsErrorRules: Bool
  private let source: CredentialSource
  private let authorization: RequestAuthorization
  private let clock = ServiceClock()
  private let isPolling = Atomic(false)

  /// - Parameters:
  ///   - credentials: sign every request.
  ///   - http: may be shared; its owner shuts it down.
  ///   - timeoutMs: for each attempt.
  ///   - skipsErrorRules: errors on demand neither change nor count its calls (docs/testing/errors-on-demand.md).
  public convenience init(
    endpoint: Endpoint, region: String = "us-east-1", credentials: AWSCredentials? = nil, http: HTTPClient,
    retries: RetryPolicy = .standard, timeoutMs: Int = 12_000, skipsErrorRules: Bool = false
  ) {
    self.init(
      endpoints: [endpoint], region: region, credentials: credentials, http: http, retries: retries,
      timeoutMs: timeoutMs, skipsErrorRules: skipsErrorRules)
  }

  /// - Parameter endpoints: in the order in which they are tried, one at least.
  public convenience init(
    endpoints: [Endpoint], region: String = "us-east-1", credentials: AWSCredentials? = nil, http: HTTPClient,
    retries: RetryPolicy = .standard, timeoutMs: Int = 12_000, skipsErrorRules: Bool = false
  ) {
    self.init(
      endpoints: endpoints, streams: nil, region: region, source: CredentialSource(credentials), http: http,
      retries: retries, timeoutMs: timeoutMs, skipsErrorRules: skipsErrorRules)
  }

  /// - Parameters:
  ///   - endpoints: in the order in which they are tried, one at least.
  ///   - streams: where the calls of ``APIFamily/streams`` go; nil: to the same endpoints.
  ///   - source: is asked again when credentials expire.
  public init(
    endpoints: [Endpoint], streams: [Endpoint]?, region: String, source: CredentialSource, http: HTTPClient,
    retries: RetryPolicy = .standard, timeoutMs: Int = 12_000, skipsErrorRules: Bool = false
  ) {
    let ring = EndpointRing(endpoints)
    tables = ring
    self.streams = streams.map { EndpointRing($0) } ?? ring
    self.region = region
    self.source = source.preferring(keyFile: endpoints.first?.keyFile)
    self.http = http
    self.retries = retries
    self.timeoutMs = timeoutMs
    self.skipsErrorRules = skipsErrorRules
    authorization = RequestAuthorization(source.fixed, region: region)
  }

  /// Lets an audit trail leave out the keys of a query's answer if it has that answer already (docs/operating/audit.md).
  package func declarePolling() { isPolling.store(true, ordering: .relaxed) }

  public var endpoints: [Endpoint] { tables.endpoints }

  /// The one in use for tables.
  public var endpoint: Endpoint { endpoint(of: .tables) }

  public func endpoint(of family: APIFamily) -> Endpoint { ring(family).current.endpoint }

  private func ring(_ family: APIFamily) -> EndpointRing { family == .streams ? streams : tables }

  /// Sends a JSON body to an operation such as `PutItem` and returns the answer's JSON.
  ///
  /// Transient failures are tried again as the policy says, so a write may be applied more than once. Each is a reason to
  /// go on at the next endpoint, and where there is one that was not asked yet, it is asked at once.
  public func call(_ operation: String, of family: APIFamily = .tables, body: [UInt8]) async throws(CallError)
    -> [UInt8]
  {
    let ring = ring(family)
    var attempt = 1
    while true {
      for asked in 1...ring.endpoints.count {
        let (endpoint, turn) = ring.current
        do {
          return try await callOnce(operation, family, body: body, at: endpoint)
        } catch {
          if case .transport(let failure) = error, failure.isTooLarge { throw error }
          if error.isTransient { ring.moveOn(from: turn) }
          let mayGoOn = retries.attemptsMax > 1 && (asked < ring.endpoints.count || attempt < retries.attemptsMax)
          guard error.isTransient, mayGoOn, !Task.isCancelled else { throw error }
        }
      }
      try? await TaskTimer.sleep(for: .milliseconds(retries.delayMs(after: attempt)))
      attempt += 1
    }
  }

  private func callOnce(
    _ operation: String, _ family: APIFamily, body: [UInt8], at endpoint: Endpoint
  ) async throws(CallError) -> [UInt8] {
    let headers = [
      (name: "Content-Type", value: "application/x-amz-json-1.0"),
      (name: "X-Amz-Target", value: "\(family.rawValue).\(operation)"),
    ]
    let credentials = try await self.credentials()
    var signedAt = clock.time()
    var response = try await send(headers, body, to: endpoint, signedAt: signedAt)
    if clock.learn(from: response, signedAt: signedAt) {
      signedAt = clock.time()
      response = try await send(headers, body, to: endpoint, signedAt: signedAt)
    }
    if response.status != 200, ServiceFailure(response).isAboutCredentials {
      // Temporary ones expire. Whoever renews them has put others where these came from, perhaps.
      source.forget(credentials)
      if try await self.credentials() != credentials {
        response = try await send(headers, body, to: endpoint, signedAt: clock.time())
      }
    }
    if response.status == 200 { return response.body }
    var failure = ServiceFailure(response)
    if credentials == nil, failure.isAboutCredentials {
      failure.message +=
        " (Gantry found no access key, and sent a dummy. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or "
        + "GANTRY_KEY_FILE; docs/reference/credentials.md has the other sources.)"
    }
    throw .service(failure)
  }

  private func credentials() async throws(CallError) -> AWSCredentials? {
    do {
      let credentials = try await source.credentials(http)
      authorization.use(credentials)
      return credentials
    } catch {
      throw .transport(TransportFailure(.connect, error.description))
    }
  }

  private func send(
    _ headers: [(name: String, value: String)], _ body: [UInt8], to endpoint: Endpoint, signedAt: SigningTime
  ) async throws(CallError) -> HTTPResponse {
    var sent: [(name: String, value: String)] = authorization.authorize(
      headers, body: body, host: endpoint.authority, at: signedAt)
    if skipsErrorRules { sent.append((name: "x-gantry-errors", value: "off")) }
    if isPolling.load(ordering: .relaxed) { sent.append((name: "x-gantry-audit", value: "polling")) }
    let request = HTTPRequest("POST", "/", headers: sent, body: body)
    do {
      return try await http.send(request, to: endpoint, timeoutMs: timeoutMs)
    } catch {
      throw .transport(error)
    }
  }
}
