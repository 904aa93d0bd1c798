public import Bytes

/// A table's feed on its way to one reader.
public struct OutgoingFeed: Hashable, Sendable {
  public var table: TableID
  /// Nil for the table's global indexes.
  public var region: String?

  public init(_ table: TableID, to region: String? = nil) {
    self.table = table
    self.region = region
  }
}

/// Asks any replica of a closed shard which feeds have not arrived completely. That list only shrinks, so an old answer is
/// safe. The request has no fields, and only the child of a split sends it.
///
/// ```
/// answer (array): table (u32) | region? (string)
/// ```
public struct AskUnsentFeeds: FeatureRequest {
  public static let tag: UInt8 = 150
  public static let traits: RequestTraits = [.readOnly, .forService, .outlivesSplit]

  public init() {}

  public init(from reader: inout ByteReader) {}

  public func encode(into writer: inout ByteWriter) {}

  public static func answer(_ feeds: [OutgoingFeed]) -> Answer {
    var writer = ByteWriter()
    writer.array(feeds) { writer, feed in
      writer.table(feed.table)
      writer.optional(feed.region) { $0.string($1) }
    }
    return .feature(writer.bytes)
  }

  /// Nil for any other answer.
  public static func feeds(in answer: Answer) -> [OutgoingFeed]? {
    guard case .feature(let bytes) = answer else { return nil }
    var reader = ByteReader(bytes)
    return try? reader.array { (input) throws(MalformedBytes) in
      try OutgoingFeed(input.table(), to: input.optional { (input) throws(MalformedBytes) in try input.string() })
    }
  }
}
