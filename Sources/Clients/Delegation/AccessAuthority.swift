internal import Client
internal import OS
package import Streams
internal import Synchronization

/// A service's line to the coordinators that decide about its callers. If a call throws, the service must refuse its request.
package final class AccessAuthority: Sendable {
  /// For an endpoint that lacks the operations.
  private static let retryInterval = Duration.seconds(5)

  private let service: ServiceConnection
  private let openUntil: Mutex<ContinuousClock.Instant>
  private let isAmazon: Bool
  private let wasGuarded = Atomic(false)

  package init(_ service: ServiceConnection) {
    (self.service, isAmazon) = (service, service.isAmazon)
    openUntil = Mutex(.now)
  }

  /// Whether every request may pass without a question.
  package var isOpen: Bool { isAmazon || openUntil.withLock { .now < $0 } }

  package func decide(_ question: AccessQuestion) async throws -> AccessVerdict {
    if isAmazon { return AccessVerdict() }
    let askedAt = ContinuousClock.now
    do {
      let verdict = try JSONCoding.decode(AccessVerdict.self, from: try await call(.check, question))
      if verdict.isGeneral { openUntil.withLock { $0 = askedAt + .milliseconds(AccessVerdict.generalMs) } }
      if question.isVouchedFor != true {
        wasGuarded.store(verdict.caller != .anybody || verdict.isAudited, ordering: .relaxed)
      }
      return verdict
    } catch CallError.service(let failure) where failure.mayMeanUnknownOperation {
      if wasGuarded.load(ordering: .relaxed) { throw failure }
      try await requireNoUsers()
      openUntil.withLock { $0 = askedAt + Self.retryInterval }
      return AccessVerdict()
    }
  }

  package func record(_ report: AccessReport) async throws { _ = try await call(.record, report) }

  private func call(_ operation: DelegatedOperation, _ body: some Encodable) async throws -> [UInt8] {
    try await service.client.call(operation.rawValue, of: .gantry, body: Array(JSONCoding.encode(body).utf8))
  }

  /// An error proves nothing: it may come from a proxy, or from an earlier release with users. A served stranger does.
  private func requireNoUsers() async throws {
    var endpoint = service.client.endpoint
    endpoint.keyFile = nil
    let stranger = DynamoClient(
      endpoint: endpoint, region: service.client.region, http: service.http, retries: .none, skipsErrorRules: true)
    do {
      _ = try await stranger.call("ListTables", body: Array(#"{"Limit": 1}"#.utf8))
    } catch {
      if error.isTransient { throw error }
      throw CommandError("\(endpoint) has users, but cannot check them for a service; upgrade its coordinators")
    }
  }
}

extension ServiceFailure {
  /// moto fails with a web page.
  fileprivate var mayMeanUnknownOperation: Bool {
    ["UnknownOperationException", "InvalidAction", "HTTP400", "HTTP404", "HTTP500"].contains(code) || status == 501
  }
}
