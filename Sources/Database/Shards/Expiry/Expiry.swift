public import Bytes
import Catalog
public import Items
public import Messages
import Raft
import Store

/// Removes an item whose time to live has ended, as the leader saw it.
public struct Expiry: ShardEntry, Equatable {
  public static let kind: UInt8 = 10
  public static let changesItems = true

  public var key: RowKey
  /// XXH64 of the item as the leader saw it. The item stays if it has changed since.
  public var seen: UInt64
  /// The region's time, by which it has expired.
  public var atMs: UInt64

  public init(key: RowKey, item: EncodedItem, atMs: UInt64) {
    self.key = key
    seen = Self.sum(item)
    self.atMs = atMs
  }

  static func sum(_ item: EncodedItem) -> UInt64 { Hash64.hash(item.bytes) }

  /// ```
  /// row key (blob) | sum of the item (u64) | time (varint)
  /// ```
  public func encode(into writer: inout ByteWriter) {
    writer.rowKey(key)
    writer.u64(seen)
    writer.varint(atMs)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    key = try reader.rowKey()
    seen = try reader.u64()
    atMs = try reader.varint()
  }

  /// An item that was written since the leader saw it stays, so an extension of its life wins. An extension in another
  /// region wins too, because the removal's version is just above the version that the leader saw.
  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    shard.applied(key, at: moment)
    guard let table = shard.tables[key.table] else { return nil }
    var version: ItemVersion?
    do {
      guard let bytes = try shard.store.get(key.bytes), Self.sum(EncodedItem(trusted: bytes)) == seen else {
        return nil
      }
      if let replication = table.settings.replication {
        let seen = try shard.regions.version(of: key) ?? .first
        version = ItemVersion(time: seen.time + 1, region: replication.region)
      }
    } catch {
      shard.cannotApply(error)
      return nil
    }
    if table.isPlain {
      shard.store.delete(key.bytes)
    } else {
      let moment = EntryMoment(position: moment.position, timeMs: max(moment.timeMs, atMs))
      shard.change(table, key, to: nil, flags: .isExpiry, version: version, at: moment)
    }
    return nil
  }
}

extension ShardCommand {
  public static func expire(_ expiry: Expiry) -> ShardCommand { .entry(expiry) }
}
