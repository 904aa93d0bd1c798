internal import Client
internal import Items
internal import Streams
internal import Synchronization

/// The source or the target of a copy: a service, with its own region and credentials.
package final class CopySide: Sendable {
  /// ``patience`` ends the attempts, not their number.
  private static let backoff: RetryPolicy = RetryPolicy(
    attemptsMax: .max, firstDelayMs: 40, delayMsMax: CopyLimits.retryDelayMsMax)

  /// `source` or `target`.
  let role: String
  let service: ServiceConnection
  let note: @Sendable (String) -> Void
  private let hasAnswered: Atomic<Bool> = Atomic(false)
  private let lastComplaint: Mutex<ContinuousClock.Instant?> = Mutex(nil)

  /// - Parameter note: takes a line for the user.
  package init(
    isSource: Bool, endpoint: String, streamsEndpoint: String?, region: String, profile: String?, timeoutMs: Int,
    note: @escaping @Sendable (String) -> Void
  ) throws {
    let own: CredentialSource? = try Self.credentials(isSource ? "GANTRY_FROM_" : "GANTRY_TO_", profile: profile)
    func endpoints(_ text: String) throws -> [Endpoint] {
      try Endpoint.list(text).map { (listed: Endpoint) -> Endpoint in
        // The certificate and the key file of a cluster are not for Amazon.
        let isAmazon: Bool = AmazonHost.isAmazon(listed.host)
        var endpoint: Endpoint =
          isAmazon ? Endpoint(host: listed.host, port: listed.port, isSecure: listed.isSecure) : listed
        if isAmazon || own != nil { endpoint.keyFile = nil }
        return endpoint
      }
    }
    let tables: [Endpoint] = try endpoints(endpoint)
    let streams: [Endpoint]? =
      isSource ? try streamsEndpoint.map(endpoints) ?? ServiceConnection.streams(of: tables) : nil
    let source: CredentialSource = try own ?? ServiceConnection.credentials(for: tables + (streams ?? []))
    let http: HTTPClient = HTTPClient()
    // The client must not retry by itself: that would hide writes whose outcome is unknown.
    let client: DynamoClient = DynamoClient(
      endpoints: tables, streams: streams, region: region, source: source, http: http, retries: .none,
      timeoutMs: timeoutMs)
    service = ServiceConnection(client: client, http: http)
    role = isSource ? "source" : "target"
    self.note = note
  }

  /// Those that were given for this side alone.
  private static func credentials(_ prefix: String, profile: String?) throws -> CredentialSource? {
    if let profile {
      let files: [String] = ["HOME", "AWS_SHARED_CREDENTIALS_FILE", "AWS_CONFIG_FILE"]
      return try CredentialSource {
        $0 == "AWS_PROFILE" ? profile : files.contains($0) ? AWSCredentials.variable($0) : nil
      }
    }
    do throws(CredentialsError) {
      return try AWSCredentials { AWSCredentials.variable(prefix + $0.dropFirst("AWS_".count)) }.map {
        CredentialSource($0)
      }
    } catch {
      throw CopyError(error.description.replacing("AWS_", with: prefix))
    }
  }

  /// Repeats the call while the service throttles, and for a limited time while it is away.
  ///
  /// - Parameter onDoubt: runs after each attempt that may still take effect.
  func send(_ operation: String, _ body: [UInt8], onDoubt: () -> Void = {}) async throws -> [UInt8] {
    var awaySince: ContinuousClock.Instant?
    var attempt: Int = 0
    while true {
      do throws(CallError) {
        let answer: [UInt8] = try await service.client.call(operation, body: body)
        hasAnswered.store(true, ordering: .relaxed)
        return answer
      } catch {
        if error.isOutcomeUnknown { onDoubt() }
        let isThrottled: Bool =
          error.code == "LimitExceededException" || error.isTransient && error.code != nil && !error.isOutcomeUnknown
        let reason: String = "\(operation) at the \(role): \(error)"
        if case .transport(let failure) = error, failure.isTooLarge {
          throw CopyRefusal(code: CopyRefusal.answerTooLarge, description: reason)
        }
        guard error.isTransient || isThrottled else { throw CopyRefusal(code: error.code, description: reason) }
        awaySince = isThrottled ? nil : awaySince ?? .now
        if let awaySince, .now - awaySince > patience { throw CopyError(reason) }
        attempt += 1
        try await pause(after: attempt, reason)
      }
    }
  }

  func call(_ operation: String, _ request: KeyValuePairs<String, JSONValue?>) async throws -> JSONValue {
    try await call(operation, JSONValue(fields: request))
  }

  func call(_ operation: String, _ request: JSONValue) async throws -> JSONValue {
    let body: [UInt8] = try await send(operation, request.serialized)
    // Some calls have an empty answer.
    guard let answer: JSONValue = body.isEmpty ? .null : try? JSONValue(parsing: body) else {
      throw unreadable(operation)
    }
    return answer
  }

  /// The parser's own message could quote a value.
  func unreadable(_ operation: String) -> CopyError {
    CopyError("the \(role)'s answer to \(operation) is malformed, or has a value that DynamoDB does not allow")
  }

  /// Waits before the next attempt. Tells the reason now and then if it lasts.
  func pause(after attempt: Int, _ reason: String) async throws {
    let isDue: Bool = lastComplaint.withLock { last in
      guard attempt >= 5, last.map({ .now - $0 > .seconds(30) }) ?? true else { return false }
      last = .now
      return true
    }
    if isDue { note("waiting to retry \(reason)") }
    try await TaskTimer.sleep(for: .milliseconds(Self.backoff.delayMs(after: attempt)))
  }

  var patience: Duration {
    .milliseconds(hasAnswered.load(ordering: .relaxed) ? CopyLimits.patienceMs : CopyLimits.firstPatienceMs)
  }

  func tableNames() async throws -> [String] {
    try await AnswerPages.tableNames {
      try await call("ListTables", ["ExclusiveStartTableName": $0 == .null ? JSONValue?.none : $0])
    }
  }
}

/// The service refused a call, and would refuse it again.
struct CopyRefusal: Error, CustomStringConvertible {
  /// The code of an answer that the client does not take.
  static let answerTooLarge = "AnswerTooLarge"

  let code: String?
  let description: String
}
