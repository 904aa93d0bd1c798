import Bytes
import Catalog
import Items
public import Messages

/// What a shard holds of a table with replicas, so that regions can be compared: the sum over the items of XXH64 of key
/// and item, in no order. The sum over the shards of a region is the same wherever the same items are, however they are
/// spread and whatever id the table has.
public struct TableDigest: Equatable, Sendable {
  public var table: TableID
  /// The id that all replicas of the table share.
  public var uniqueID: [UInt8]
  /// If set, items are summed as that region holds them under the residency rules; otherwise as they are here.
  public var region: String?
  public var items: UInt64 = 0
  public var sum: UInt64 = 0

  public init(table: TableID, uniqueID: [UInt8]) {
    self.table = table
    self.uniqueID = uniqueID
  }

  /// For ``region``.
  var plan: ResidencyPlan?
  var hash: ResidencyHash?

  public static func == (left: TableDigest, right: TableDigest) -> Bool {
    left.table == right.table && left.uniqueID == right.uniqueID && left.region == right.region
      && left.items == right.items && left.sum == right.sum
  }

  /// Counts an item's row.
  mutating func add(_ key: [UInt8], _ item: [UInt8]) throws(MalformedBytes) {
    var item = item
    if let region, let plan {
      item = try plan.copy(of: EncodedItem(trusted: item), for: region, hash).bytes
    }
    var row = ByteWriter(capacity: key.count + item.count + 8)
    row.blob(Array(key[RowKey.headerBytes...]))
    row.raw(item)
    items += 1
    sum &+= Hash64.hash(row.bytes)
  }
}

extension ShardRegions {
  /// Empty digests for the tables that have replicas. The items of a closed shard count in its children.
  public var digests: [TableDigest] {
    guard !shard.isClosed else { return [] }
    return tables.flatMap { id -> [TableDigest] in
      guard let table = shard.tables[id], let replication = table.settings.replication else { return [] }
      let own = TableDigest(table: id, uniqueID: replication.table)
      guard let plan = table.residency, !plan.holdsCopies else { return [own] }
      return [own]
        + plan.residency.rules.filter { replication.others.contains($0.region) }.map { rule in
          var copy = own
          copy.region = rule.region
          copy.plan = plan
          copy.hash = hash
          return copy
        }
    }
  }
}
