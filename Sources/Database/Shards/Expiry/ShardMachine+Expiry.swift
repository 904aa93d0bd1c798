import Bytes
import Catalog
public import Items
public import Messages
import Store

extension ShardMachine {
  /// The tables whose expiry index may have rows that are due, ascending. For a leader also those without a complete one.
  public func tablesToSweep(atMs: UInt64, asLeader: Bool) -> [TableID] {
    guard stage < .closing, asLeader || !expiries.byTable.isEmpty else { return [] }
    let seconds = ExpiryRule.seconds(atMs: atMs)
    return tables.all.filter { table in
      table.settings.timeToLive != nil
        && (asLeader && lacksExpiryIndex(table.settings.id) || table.expiryIndex?.mayHaveRows(in: seconds) == true)
    }.map(\.settings.id).ordered()
  }

  /// Whether the table has a time to live, and some items may not be in its index.
  public func lacksExpiryIndex(_ id: TableID) -> Bool {
    guard let table = tables[id], table.settings.timeToLive != nil else { return false }
    return table.expiryIndex == nil || table.expiryIndex?.unfilled != nil
  }

  /// A write of the item is proposed and not applied, or a transaction has locked it.
  public func isBeingWritten(_ key: RowKey) -> Bool { proposed[key.bytes] != nil || locks.isLocked(key) }

  /// One slice of a sweep through a table.
  public struct ExpirySlice {
    public var expired: [(key: RowKey, item: EncodedItem)] = []
    /// The first item that the slice had no room for.
    public var next: [UInt8]?
  }

  /// The earliest expired items of the table's index, until there are `rowsMax` or they have `bytesMax`. Items that are
  /// being written are left for a later call.
  public func due(in table: TableID, rowsMax: Int, bytesMax: Int, atMs: UInt64) throws -> ExpirySlice {
    var slice = ExpirySlice()
    guard let index = tables[table]?.expiryIndex else { return slice }
    var keys: [RowKey] = []
    try index.search(ExpiryRule.seconds(atMs: atMs), in: store) { key in
      if !isBeingWritten(key) { keys.append(key) }
      return keys.count > rowsMax ? .stop : .proceed
    }
    let rule = ExpiryRule(attribute: index.attribute, atMs: atMs)
    var bytes = 0
    for (count, key) in keys.enumerated() {
      guard count < rowsMax, bytes < bytesMax else { return ExpirySlice(expired: slice.expired, next: key.bytes) }
      guard let item = try store.get(key.bytes).map({ EncodedItem(trusted: $0) }) else { continue }
      bytes += item.bytes.count
      if try rule.hasExpired(item) { slice.expired.append((key, item)) }
    }
    return slice
  }

  /// Without the index: looks at the rows from `lower` on, until there were `rowsMax` or they had `bytesMax`.
  public func expired(
    in table: TableID, from lower: [UInt8]?, rowsMax: Int, bytesMax: Int, atMs: UInt64
  ) throws -> ExpirySlice {
    guard let attribute = tables[table]?.settings.timeToLive else { return ExpirySlice() }
    let rule = ExpiryRule(attribute: attribute, atMs: atMs)
    var expired: [(key: RowKey, item: EncodedItem)] = []
    let next = try visitItems(of: table, from: lower, rowsMax: rowsMax, bytesMax: bytesMax) { key, item in
      if try rule.hasExpired(item) { expired.append((key, item)) }
    }
    return ExpirySlice(expired: expired, next: next)
  }

  /// Returns the first key that it did not visit; nil at the table's end.
  func visitItems(
    of table: TableID, from lower: [UInt8]?, rowsMax: Int, bytesMax: Int, _ visit: (RowKey, EncodedItem) throws -> Void
  ) throws -> [UInt8]? {
    let rows = RowRange.table(table)
    var (count, bytes) = (0, 0)
    var next: [UInt8]?
    try store.scan(from: lower ?? rows.lower, to: rows.upper) { key, value in
      guard count < rowsMax, bytes < bytesMax else {
        next = key
        return .stop
      }
      count += 1
      bytes += key.count + value.count
      try visit(RowKey(bytes: key), EncodedItem(trusted: value))
      return .proceed
    }
    return next
  }
}
