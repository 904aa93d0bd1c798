import Bytes
public import Messages

/// Rows of a shard that lie together: those of a table or index, or the feed of a table.
public struct RowRange: Equatable, Sendable {
  public let lower: [UInt8]
  /// Exclusive.
  public let upper: [UInt8]

  private init(prefix: [UInt8]) {
    lower = prefix
    guard let end = RowKey.end(ofPrefix: prefix) else { fatalError("Rows reach the end of the key space.") }
    upper = end
  }

  public static func table(_ table: TableID) -> RowRange {
    RowRange(prefix: Array(RowKey(table: table, hash: 0).bytes[..<4]))
  }

  /// The feeds of all tables.
  static let feeds = RowRange.table(.changeFeed)

  /// The first key behind all items and index rows: that of the lowest reserved table.
  static let reservedStart: [UInt8] = RowRange.table(.expiries).lower

  /// The rows of a reserved table whose keys go on with that number.
  static func part(_ number: UInt32, of table: TableID) -> RowRange {
    var writer: ByteWriter = ByteWriter(capacity: 8)
    writer.table(table)
    writer.u32(number)
    return RowRange(prefix: writer.bytes)
  }

  /// The versions of a table's items, those that were removed included.
  public static func versions(of table: TableID) -> RowRange { RowRange(prefix: VersionRow.prefix(table)) }

  public static func feed(of table: TableID) -> RowRange { RowRange(prefix: FeedRow.prefix(table)) }
}
