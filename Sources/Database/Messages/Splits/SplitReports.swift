public import Bytes

/// A node tells a parent's leader that it copies the rows for both children. The answer is `done`.
///
/// ```
/// first child (u32) | node (u32) | ready (bool)
/// ```
public struct ReportCopies: FeatureRequest {
  public static let tag: UInt8 = 120
  public static let traits: RequestTraits = [.forService]

  public var firstChild: ShardID
  public var node: NodeID
  /// Only the newest changes are missing.
  public var isReady: Bool

  public init(firstChild: ShardID, node: NodeID, isReady: Bool) {
    self.firstChild = firstChild
    self.node = node
    self.isReady = isReady
  }

  public func encode(into writer: inout ByteWriter) {
    writer.shard(firstChild)
    writer.node(node)
    writer.bool(isReady)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    try self.init(firstChild: reader.shard(), node: reader.node(), isReady: reader.bool())
  }
}

/// A replica of a parent tells the metadata group's leader which phase its log has reached. The answer is `done`.
public struct ReportSplit: FeatureRequest {
  public static let tag: UInt8 = 121
  public static let traits: RequestTraits = [.forService]

  public var split: ShardSplit

  public init(_ split: ShardSplit) { self.split = split }

  public func encode(into writer: inout ByteWriter) { split.encode(into: &writer) }

  public init(from reader: inout ByteReader) throws(MalformedBytes) { split = try ShardSplit(from: &reader) }
}

extension FeatureRequests {
  static let splits: [any FeatureRequest.Type] = [ReportCopies.self, ReportSplit.self, AskUnsentFeeds.self]
}
