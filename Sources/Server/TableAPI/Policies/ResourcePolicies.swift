internal import Catalog
package import DataAPI
internal import Environment
internal import Items
internal import Policies

/// PutResourcePolicy, GetResourcePolicy and DeleteResourcePolicy.
package struct ResourcePolicies: Sendable {
  /// Of all tables together. The catalog travels as one message.
  static let bytesMax: Int = 4 << 20

  package let warn: @Sendable (_ table: String, _ warning: String) -> Void

  package init(warn: @escaping @Sendable (_ table: String, _ warning: String) -> Void) {
    self.warn = warn
  }

  package func put(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let request: ResourcePolicyRequest = try ResourcePolicyRequest(body, needsPolicy: true)
    let document = try ResourcePolicyRequest.proposed(request.policy ?? "", ofStream: request.stream != nil)
    var access: RequestedAccess = RequestedAccess("PutResourcePolicy", table: request.table, stream: request.stream)
    if !request.confirmsLockout { access.proposedPolicy = document.text }
    exchange.declare([access])
    let service: Service = exchange.service
    var stored: AttachedPolicy?
    var isNew = false
    exchange.alter(request.table, missing: request.missing) { (table) throws(APIError) -> TableDefinition in
      stored = try request.current(of: table, in: service)
      if stored?.text.utf8.elementsEqual(document.text.utf8) == true { return table.definition }
      let next: AttachedPolicy = try Self.attached(document, stream: request.stream, after: stored, in: service)
      (stored, isNew) = (next, true)
      var definition: TableDefinition = Self.definition(of: table, without: request.stream, in: service)
      definition.details.policies.append(next)
      return definition
    } done: { _ in
      if isNew { noteStored(document, table: request.table) }
      exchange.succeed(Self.answer(stored))
    }
  }

  package func get(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let request: ResourcePolicyRequest = try ResourcePolicyRequest(body)
    exchange.declare(table: request.table, stream: request.stream)
    exchange.known(request.table, missing: request.missing) { table in
      exchange.attempt { () throws(APIError) in
        guard let policy = try request.current(of: table, in: exchange.service) else {
          throw APIError.noPolicy(request.arn)
        }
        exchange.succeed(Self.answer(policy, showsText: true))
      }
    }
  }

  package func delete(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let request: ResourcePolicyRequest = try ResourcePolicyRequest(body)
    exchange.declare(table: request.table, stream: request.stream)
    var removed: AttachedPolicy?
    exchange.alter(request.table, missing: request.missing) { (table) throws(APIError) -> TableDefinition in
      removed = try request.current(of: table, in: exchange.service)
      return Self.definition(of: table, without: request.stream, in: exchange.service)
    } done: { _ in
      exchange.succeed(Self.answer(removed))
    }
  }

  func noteStored(_ document: PolicyDocument, table: String) {
    for warning in PolicyWarnings.of([document]) { warn(table, warning) }
  }

  /// The revision is the time in milliseconds, and always above the previous one.
  static func attached(
    _ document: PolicyDocument, stream: String? = nil, after old: AttachedPolicy? = nil, in service: Service
  ) throws(APIError) -> AttachedPolicy {
    let used: Int = service.target.catalog.tables.flatMap(\.definition.details.policies).reduce(0) {
      $0 + $1.text.utf8.count
    }
    guard used - (old?.text.utf8.count ?? 0) + document.text.utf8.count <= bytesMax else {
      throw APIError(
        .limitExceeded, "All resource policies of a region may have \(bytesMax) bytes. Delete or shorten some.")
    }
    return AttachedPolicy(
      stream: stream, text: document.text, revision: max(service.clock.wallTimeMs, (old?.revision ?? 0) + 1))
  }

  /// Also drops the policies of streams that are gone.
  private static func definition(of table: Table, without stream: String?, in service: Service) -> TableDefinition {
    var definition: TableDefinition = table.definition
    definition.details.policies.removeAll { policy in
      policy.stream == stream
        || policy.stream.map { service.stream(StreamName(table: table.name, label: $0)) == nil } == true
    }
    return definition
  }

  private static func answer(_ policy: AttachedPolicy?, showsText: Bool = false) -> [UInt8] {
    var writer: JSONWriter = JSONWriter()
    writer.beginObject()
    if let policy {
      if showsText { writer.member("Policy", policy.text) }
      writer.member("RevisionId", String(policy.revision))
    }
    writer.endObject()
    return writer.bytes
  }
}
