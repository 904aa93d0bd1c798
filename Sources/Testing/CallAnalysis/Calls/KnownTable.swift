internal import Bytes
internal import Digests
internal import Expressions
internal import Items
internal import PartiQL
internal import TableKit

/// A table as one caller sees it. Access keys may have separate tables of the same name.
struct UsedTable: Hashable, Sendable {
  var name: String
  var region: String
  /// A digest of the access key.
  var account: Int
}

/// The keys of a table and of its global indexes.
struct KnownTable {
  struct Index {
    var name: String
    var keys: SourceKeys
    var hasAllAttributes: Bool
  }

  let keys: SourceKeys
  /// Without those whose keys have several attributes.
  let globalIndexes: [Index]
  /// The table's number in its region.
  var id: UInt32?
  /// Other regions take writes too, and the last writer wins.
  let isReplicated: Bool
  private let localIndexes: [String]

  /// - Parameter table: as `DescribeTable` gives it.
  init?(_ table: JSONValue) {
    guard let design = TableDesign(table), design.primary.hasSimpleKey else { return nil }
    keys = design.primary.statementKeys
    isReplicated = table["Replicas"]?[0] != nil && table["MultiRegionConsistency"]?.text != "STRONG"
    localIndexes = design.indexes.filter(\.isLocal).compactMap(\.name)
    globalIndexes = design.indexes.filter { $0.isGlobalIndex && $0.hasSimpleKey }.map {
      Index(name: $0.name ?? "", keys: $0.statementKeys, hasAllAttributes: $0.included == nil)
    }
  }

  /// Whether the rows of an index lie in the table's own partitions. Nil is the table.
  func isLocal(_ index: String?) -> Bool { index.map { localIndexes.contains($0) } ?? true }

  func keys(ofIndex index: String?) -> SourceKeys? {
    isLocal(index) ? keys : globalIndexes.first { $0.name == index }?.keys
  }

  /// Where a partition lies among the shards, as `RowKey` computes it.
  func hash(of partition: AttributeValue) -> UInt64? {
    guard let id, KeyType(of: partition) == keys.partition.type else { return nil }
    if id >= 1 << 31 { return Self.fixedHash(of: partition) }
    var component: [UInt8] = withUnsafeBytes(of: id.bigEndian) { Array($0) }
    KeyCodec.appendPartition(partition, to: &component)
    return Hash64.hash(component)
  }

  /// As `FixedOrder` computes it.
  private static func fixedHash(of partition: AttributeValue) -> UInt64 {
    var message = Array("Outliers".utf8)
    switch partition {
    case .string(let bytes), .binary(let bytes): message += bytes
    default: KeyCodec.appendPartition(partition, to: &message)
    }
    return MD5Digest.hash(message).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
  }
}
