public import Bytes

/// Asks a node which other nodes have answered it lately.
///
/// ```
/// within (varint, ns)
/// ```
public struct AskHeardNodes: FeatureRequest {
  public static let tag: UInt8 = 195
  public static let traits: RequestTraits = [.readOnly, .forService]

  public let withinNanoseconds: UInt64

  public init(withinNanoseconds: UInt64) { self.withinNanoseconds = withinNanoseconds }

  public init(from reader: inout ByteReader) throws(MalformedBytes) { withinNanoseconds = try reader.varint() }

  public func encode(into writer: inout ByteWriter) { writer.varint(withinNanoseconds) }
}

/// ```
/// nodes (array of u32)
/// ```
public struct HeardNodes: FeatureAnswer {
  public let nodes: [NodeID]

  public init(nodes: [NodeID]) { self.nodes = nodes }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    nodes = try reader.array { (input) throws(MalformedBytes) in try input.node() }
  }

  public func encode(into writer: inout ByteWriter) { writer.array(nodes) { $0.node($1) } }
}
