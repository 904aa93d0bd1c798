import Messages

/// Rows of the machine's own state, all of table 0; the first byte of the hash tells them apart.
///
/// ```
/// 0x00 | table id (hash)                        settings of a table
/// 0x01 | table id (hash)                        where the readers of its feed stand
/// 0x02 | index id (hash) | source shard (u32)   the newest change of an index that came from a shard, or from its delete lane
/// 0x03 | table id (hash)                        a table that was dropped; its id is never used again
/// 0x04 | table id (hash) | shard (u32), region  the newest change of a table that came from a shard of another region
/// 0x05 | 0 | transaction id | part (u8)         locks and images of a prepared transaction
/// 0x06 | 0 | transaction id | 0 (u8)            the record of a transaction whose home is this shard
/// 0x07 | 0                                      the generations of client tokens
/// 0x08 | 0                                      the sequences since which deletes of index rows have lanes of their own
/// 0x09 | 0                                      the shard's parent and its own split
/// 0x0C | table id (hash)                        the state of its expiry index
/// 0xFF                                          the hashes that the shard owns
/// ```
enum StateRow {
  static let range = RowKey(table: .shardState, hash: .max)

  enum Kind: UInt64 {
    case settings = 0
    case feed = 1
    case arrived = 2
    case dropped = 3
    case regionArrived = 4
    case locks = 5
    case transaction = 6
    case tokens = 7
    case deleteLanes = 8
    case split = 9
    case expiry = 12
  }

  private static let kindShift: UInt64 = 56

  static func settings(_ table: TableID) -> RowKey { key(.settings, table) }

  static func feed(_ table: TableID) -> RowKey { key(.feed, table) }

  static func dropped(_ table: TableID) -> RowKey { key(.dropped, table) }

  /// The key of a row, or its prefix if the feature uses longer keys.
  static func key(_ kind: Kind, _ table: TableID) -> RowKey {
    RowKey(table: .shardState, hash: kind.rawValue << kindShift | UInt64(table.rawValue))
  }

  /// Nil for the row of the range.
  static func parts(of key: RowKey) -> (kind: Kind, table: TableID)? {
    guard let kind = Kind(rawValue: key.hash >> kindShift) else { return nil }
    return (kind, TableID(UInt32(truncatingIfNeeded: key.hash)))
  }
}
