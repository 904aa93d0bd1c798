import Bytes
import Catalog
import DataAPI
import Items
import Messages

/// A table, or one of its indexes.
struct RowSource {
  /// With the name that the client uses.
  let table: Table
  var index: IndexHandle?

  var id: TableID { index?.layout.id ?? table.id }
  var tableName: String { table.name }
  var globalIndex: IndexDefinition? { index?.layout.isLocal == false ? index?.definition : nil }

  /// The indexes of the table that writes reach.
  var indexes: [RowSource] {
    table.definition.indexes.compactMap { definition in
      guard let index: TableIndex = table.index(named: definition.name), index.status != .deleting else { return nil }
      return RowSource(table: table, index: IndexHandle(index, definition, of: table))
    }
  }

  /// The value of a row's first partition attribute: its bytes, or a number's decimal text.
  func partitionText(of key: RowKey) -> [UInt8]? {
    guard key.bytes.count > RowKey.headerBytes else { return nil }
    var reader: ByteReader = ByteReader(key.bytes, in: RowKey.headerBytes..<key.bytes.count)
    let attribute: KeyAttribute = index?.layout.partition.first ?? table.definition.key.partition
    switch try? KeyCodec.readPartition(attribute.type, from: &reader) {
    case .string(let bytes), .binary(let bytes): return bytes
    case .number(let number): return Array(number.description.utf8)
    default: return nil
    }
  }

  /// The key in the table. The rows of every index have its attributes too.
  func itemKey(of item: EncodedItem) -> RowKey? {
    let schema: KeySchema = table.definition.key
    guard let partition: AttributeValue = try? item.value(named: schema.partition.name) else { return nil }
    return RowKey(table: table.id, partition: partition, sort: schema.sort.flatMap { try? item.value(named: $0.name) })
  }

  /// Nil if the item has no row here.
  func rowKey(of item: EncodedItem?, itemKey: RowKey) -> RowKey? {
    guard let item else { return nil }
    guard let index else { return itemKey }
    return try? index.layout.row(of: item, base: itemKey)
  }

  func projection(of item: EncodedItem) -> EncodedItem { (try? index?.layout.projection(of: item)) ?? item }
}

/// One item or one page that a call reads or writes.
struct RowAccess {
  let source: RowSource
  /// Begins with the partition key. Nil for a scan.
  let key: RowKey?
  var write: ItemWrite?
  var isConsistent: Bool = true
  var isTransactional: Bool = false
}
