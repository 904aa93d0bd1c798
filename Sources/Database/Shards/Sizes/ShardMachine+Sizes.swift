import Items
public import Messages
public import Raft
public import Store

/// The size of each table in a shard. The node counts it now and then; it is not replicated. Counting at each write
/// would need the old image, which a table without readers does not load.
extension ShardMachine {
  /// The result of the last scan of all rows.
  public struct Count: Sendable {
    /// ``ShardMachine/itemsChangedAt`` when the scan began. The count is exact while that stays the same.
    public var asOf: LogIndex
    /// Of tables and indexes that have rows.
    public var sizes: [TableID: TableSize]

    public init(asOf: LogIndex, sizes: [TableID: TableSize] = [:]) {
      self.asOf = asOf
      self.sizes = sizes
    }
  }

  /// The sizes of these tables and indexes; nil before the rows were gone through once.
  public func sizes(of tables: [TableID]) -> [TableSize]? {
    count.map { count in tables.map { count.sizes[$0] ?? TableSize() } }
  }

  /// Items without the rows of indexes, and bytes of all rows; nil before they were gone through once.
  public var size: (items: UInt64, bytes: UInt64)? {
    count.map { count in
      (
        items: count.sizes.reduce(0) { serves($1.key) ? $0 + $1.value.rows : $0 },
        bytes: count.sizes.reduce(0) { holds($1.key) ? $0 + $1.value.bytes : $0 }
      )
    }
  }
}

/// A part of a shard's rows, read by a thread.
public struct RowSlice: Sendable {
  public var sizes: [TableID: TableSize] = [:]
  /// Where the next slice begins; nil at the end.
  public var next: [UInt8]?

  /// Reads the rows from `lower` on (nil: the first), until there were `rowsMax` or they had `bytesMax`.
  public init(of view: StoreView, from lower: [UInt8]?, rowsMax: Int, bytesMax: Int) throws {
    var next: [UInt8]?
    var sizes: [TableID: TableSize] = [:]
    var (rows, bytes) = (0, 0)
    // Rows of one table lie together.
    var (table, found) = (TableID.shardState, TableSize())
    let first = RowKey(table: TableID(TableID.shardState.rawValue + 1), hash: 0).bytes
    try view.scanInPlace(from: lower ?? first, to: RowRange.reservedStart) { key, value in
      guard rows < rowsMax, bytes < bytesMax else {
        next = [UInt8](key)
        return .stop
      }
      rows += 1
      bytes += key.count + value.count
      let owner: TableID = RowKey.table(of: key)
      if owner != table {
        sizes[table, default: TableSize()] += found
        (table, found) = (owner, TableSize())
      }
      found += TableSize(rows: 1, bytes: UInt64(EncodedItem.sizeBytes(of: value)))
      return .proceed
    }
    sizes[table, default: TableSize()] += found
    self.sizes = sizes
    self.next = next
  }
}
