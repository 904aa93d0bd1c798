public import Bytes

/// Drops a table in one shard, and keeps the records of its streams until they are too old. The answer is `done`.
///
/// ```
/// table (u32) | time (varint)
/// ```
public struct DropKeepingStreams: FeatureRequest {
  public static let tag: UInt8 = 84
  public static let traits: RequestTraits = [.outlivesSplit]

  public var table: TableID
  /// The region's time. That of a shard stands still while nobody writes.
  public var atMs: UInt64

  public init(table: TableID, atMs: UInt64) {
    self.table = table
    self.atMs = atMs
  }

  public func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.varint(atMs)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    try self.init(table: reader.table(), atMs: reader.varint())
  }
}
