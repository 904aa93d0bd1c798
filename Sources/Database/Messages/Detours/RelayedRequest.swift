public import Bytes

/// The content of ``Operation/relay(_:)``.
///
/// ```
/// request | nothing, or: node (u32) | region (optional string) | may take a detour (bool)
/// ```
public struct RelayedRequest: Sendable {
  /// Nil: the leader of the request's shard.
  public var node: NodeID?
  /// The region of that node; nil for the relay's own.
  public var region: String?
  /// Whether the relay may use a second relay. That one may not, so no request goes round in circles.
  public var mayTakeDetour = false
  public var request: Request

  public init(_ request: Request, for node: NodeID? = nil, of region: String? = nil, mayTakeDetour: Bool = false) {
    self.request = request
    self.node = node
    self.region = region
    self.mayTakeDetour = mayTakeDetour
  }

  public init(bytes: [UInt8]) throws(MalformedBytes) {
    var reader = ByteReader(bytes)
    request = try Request(from: &reader)
    if case .relay = request.operation { throw MalformedBytes("a relayed request holds another one") }
    guard !reader.isAtEnd else { return }
    node = try reader.node()
    region = try reader.optional { (input) throws(MalformedBytes) in try input.string() }
    mayTakeDetour = try reader.bool()
    try reader.finish()
  }

  /// The request that the relay gets. It has the same number.
  public var wrapped: Request {
    var writer = ByteWriter()
    request.encode(into: &writer)
    if let node {
      writer.node(node)
      writer.optional(region) { $0.string($1) }
      writer.bool(mayTakeDetour)
    }
    return Request(id: request.id, shard: request.shard, operation: .relay(writer.bytes))
  }
}
