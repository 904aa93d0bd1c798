import Bytes
package import Catalog
import Items
package import Messages
import Raft
import Store

/// What a salvage reads from a surviving shard, and how it begins a new one. No node runs on either.
extension ShardMachine {
  package var survivingTables: SalvagedCatalog.ShardTables {
    .init(served: tables.all.map(\.settings).ordered { $0.id < $1.id }, dropped: tables.dropped)
  }

  /// Writes the items of a prepared transaction, without indexes and feeds.
  package func salvageCommit(of id: TransactionID) {
    for change in locks.changes(of: id) where change.writes {
      if let image = change.image { store.put(change.key.bytes, image.bytes) } else { store.delete(change.key.bytes) }
    }
  }

  /// Visits each item of the table with these hashes, and the index rows that it implies. Returns the number of items.
  package func salvageRows(
    of table: TableSettings, in hashes: ClosedRange<UInt64>, _ visit: (RowKey, [UInt8]) throws -> Void
  ) throws -> Int {
    let plans = table.indexes.map { IndexPlan($0, of: table) }
    var count = 0
    try store.scan(from: RowKey(table: table.id, hash: hashes.lowerBound).bytes, to: RowRange.table(table.id).upper) {
      bytes, value in
      let key = RowKey(bytes: bytes)
      guard key.hash <= hashes.upperBound else { return .stop }
      try visit(key, value)
      for plan in plans {
        if let row = try plan.row(of: EncodedItem(trusted: value), base: key) { try visit(row.key, row.item.bytes) }
      }
      count += 1
      return .proceed
    }
    return count
  }

  /// Visits the rows of client tokens. Without them a repeated transaction would be applied twice.
  package func salvageTokens(_ visit: ([UInt8], [UInt8]) throws -> Void) throws {
    let state = StateRow.key(.tokens, .shardState).bytes
    if let value = try store.get(state) { try visit(state, value) }
    for rows in tokens.filled.map(RowRange.tokens) {
      try store.scan(from: rows.lower, to: rows.upper) { key, value in
        try visit(key, value)
        return .proceed
      }
    }
  }

  /// Makes an empty shard serve these tables from that log index on.
  package func found(_ hashes: ClosedRange<UInt64>, tables: [TableSettings], at index: UInt64) {
    own(hashes)
    store.requireFormat(StoreFormat.transactions)
    let moment = EntryMoment(position: LogPosition(index: index, term: 1), timeMs: 0)
    for settings in tables { _ = configure(settings, at: moment) }
  }
}
