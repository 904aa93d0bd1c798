internal import Bytes
internal import Catalog
internal import Items
internal import Messages
internal import Store

/// Which tables of a shard have an ``ExpiryIndex``. Its rows of state are:
///
/// ```
/// table 0      the newest generation (u32)
/// each table   generation (u32) | attribute (blob) | first unfilled key? (blob)
/// ```
final class ExpiryIndexes: ShardFeature {
  static let row: StateRow.Kind? = .expiry

  private unowned let shard: ShardMachine
  private(set) var byTable: [TableID: ExpiryIndex] = [:]
  private var newestGeneration: UInt32 = 0

  init(_ shard: ShardMachine) { self.shard = shard }

  /// Those whose rows belong to the shard, ascending.
  var generations: [UInt32] { shard.stage < .emptied ? byTable.values.map(\.generation).ordered() : [] }

  /// Begins the table's index if it has none, and enters the next items.
  func fill(_ slice: FillExpiryIndex) throws {
    guard !shard.isClosed, let index = byTable[slice.table] ?? begin(slice.table), let lower = index.unfilled else {
      return
    }
    index.unfilled = try shard.visitItems(
      of: slice.table, from: lower, rowsMax: Int(slice.rowsMax), bytesMax: Int(slice.bytesMax)
    ) { key, item in try index.change(key, from: nil, to: item, in: shard.store) }
    var writer = ByteWriter()
    writer.u32(index.generation)
    writer.blob(index.attribute)
    writer.optional(index.unfilled) { $0.blob($1) }
    shard.store.put(StateRow.key(.expiry, slice.table).bytes, writer.bytes)
  }

  /// Ends the table's index unless it goes by that attribute. Returns the rows to remove.
  func end(of table: TableID, unlessBy attribute: [UInt8]? = nil) -> [RowRange] {
    guard let index = byTable[table], index.attribute != attribute else { return [] }
    byTable[table] = nil
    shard.store.delete(StateRow.key(.expiry, table).bytes)
    return [index.rows]
  }

  func restore(_ id: TableID, _ key: RowKey, _ value: [UInt8]) throws(MalformedBytes) {
    shard.store.requireFormat(StoreFormat.splits)
    var reader = ByteReader(value)
    let generation = try reader.u32()
    newestGeneration = max(newestGeneration, generation)
    guard id != .shardState else { return }
    let attribute = Array(try reader.blob())
    let unfilled = try reader.bool() ? Array(try reader.blob()) : nil
    byTable[id] = ExpiryIndex(generation: generation, attribute: attribute, unfilled: unfilled)
    shard.tables[id]?.expiryIndex = byTable[id]
  }

  private func begin(_ id: TableID) -> ExpiryIndex? {
    guard let table = shard.tables[id], let attribute = table.settings.timeToLive else { return nil }
    newestGeneration += 1
    var writer = ByteWriter()
    writer.u32(newestGeneration)
    shard.store.requireFormat(StoreFormat.splits)
    shard.store.put(StateRow.key(.expiry, .shardState).bytes, writer.bytes)
    byTable[id] = ExpiryIndex(generation: newestGeneration, attribute: attribute, unfilled: RowRange.table(id).lower)
    table.expiryIndex = byTable[id]
    return table.expiryIndex
  }
}
