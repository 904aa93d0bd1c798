package import Client
internal import Expressions
package import Items
internal import NIOHTTP1
internal import PartiQL

/// Answers the calls of an endpoint in the cluster's place. Nil breaks the connection.
package typealias CallGate = @Sendable (WaitingCall) async -> HTTPResponse?

/// Sees a call before the cluster does. What it returns gets the answer with its consumed capacity, or null if none came.
package typealias CallWitness = @Sendable (WaitingCall) async -> @Sendable (JSONValue) -> Void

/// A call that waits for a ``CallGate`` or a ``CallWitness``.
package struct WaitingCall: Sendable {
  /// Ready to be sent to a cluster that checks no signatures.
  package var request: HTTPRequest
  package let body: JSONValue
  package let operation: String
  package let kind: CallKind
  package let parts: [CallPart]
  package let tables: [String]
  package let accessKey: String
  /// Equal for the attempts of one call of an SDK.
  package let invocation: String?
  /// A test's own call, which is to get no failure.
  package let isExempt: Bool

  init(_ call: SeenCall, _ sent: ProxiedRequest) {
    let ofConnection = ["content-length", "transfer-encoding", "connection", "expect", "host"]
    let headers = sent.head.headers.filter { !ofConnection.contains($0.name.lowercased()) }
    request = HTTPRequest("POST", sent.head.uri, headers: headers, body: sent.body)
    (body, operation, kind, accessKey) = (call.request, call.operation, call.kind, call.accessKey)
    parts = call.parts
    tables = Set(call.parts.map(\.table)).sorted()
    invocation = call.headers.first(name: "amz-sdk-invocation-id")
    isExempt = call.headers.first(name: "x-gantry-errors") == "off"
  }

  /// The keys of the single items that it reads or writes in a table. Equal keys have equal JSON.
  ///
  /// - Parameter description: `Table` of `DescribeTable`.
  package func keys(in table: String, description: JSONValue) -> [JSONValue] {
    guard let facts = KnownTable(description) else { return [] }
    let names = [facts.keys.partition, facts.keys.sort].compactMap { $0?.name }
    return parts.filter { $0.table == table && !$0.isCheck }.compactMap { part in
      guard let values = part.key(facts) else { return nil }
      var writer = JSONWriter()
      writer.item(AttributeMap(zip(names, values).map(AttributeMap.Element.init)))
      return JSONValue(body: writer.bytes)
    }
  }
}
