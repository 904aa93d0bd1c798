package import Catalog
package import Items
package import Messages

/// Items that a job is about to write. Every item of a restore passes here.
package struct RowBuffer {
  /// The two arrays of a row and its place in the list.
  private static let rowOverheadBytes: Int = 112

  private let handle: TableHandle
  private let checksItems: Bool
  private var rows: [LoadItems.Row] = []
  /// The memory that the rows take, roughly.
  package private(set) var byteCount: Int = 0

  /// - Parameter checksItems: false for items that a table has held. They may be older than an index, or over 400 KB after
  ///   regions have merged them.
  package init(_ table: Table, checksItems: Bool) {
    handle = TableHandle(table)
    self.checksItems = checksItems
  }

  package var count: Int { rows.count }

  /// Returns PutItem's reason for refusing the item, or nil if it is taken.
  package mutating func add(_ item: EncodedItem) -> String? {
    do throws(APIError) {
      let key: RowKey = try KeyChecks.rowKey(ofItem: item, handle)
      if checksItems {
        try ItemChecks.checkNames(item)
        try ItemChecks.checkSize(item)
        try KeyChecks.checkIndexKeys(of: item, handle)
        try ItemChecks.checkSize(of: item, handle)
      }
      rows.append(LoadItems.Row(key: key, item: item))
      byteCount += key.bytes.count + item.bytes.count + Self.rowOverheadBytes
      return nil
    } catch {
      return error.message ?? "The item is not valid."
    }
  }

  /// Empties the buffer. The rows are in key order, and of equal keys only the last one is left.
  package mutating func takeSorted() -> [LoadItems.Row] {
    let taken: [LoadItems.Row] = rows
    (rows, byteCount) = ([], 0)
    var order: [(hash: UInt64, place: Int)] = taken.indices.map { (taken[$0].key.hash, $0) }
    order.sort {
      if $0.hash != $1.hash { return $0.hash < $1.hash }
      return taken[$0.place].key == taken[$1.place].key
        ? $0.place < $1.place : taken[$0.place].key < taken[$1.place].key
    }
    var sorted: [LoadItems.Row] = []
    sorted.reserveCapacity(taken.count)
    for (_, place) in order {
      if sorted.last?.key == taken[place].key { sorted.removeLast() }
      sorted.append(taken[place])
    }
    return sorted
  }

  /// Cuts sorted rows into batches for each shard of `map`. Only a batch of one row may exceed `bytesMax`.
  package static func batches(of rows: [LoadItems.Row], in map: ShardMap, bytesMax: Int) -> [[[LoadItems.Row]]] {
    var batches: [[[LoadItems.Row]]] = map.shards.map { _ in [] }
    var bytes: Int = 0
    for row in rows {
      let shard: Int = map.position(of: row.key.hash)
      if batches[shard].isEmpty || bytes + row.byteCount > bytesMax {
        batches[shard].append([])
        bytes = 0
      }
      batches[shard][batches[shard].count - 1].append(row)
      bytes += row.byteCount
    }
    return batches
  }
}
