public import Bytes
import Catalog
import Items
public import Messages
import Store

/// Puts the next rows of a table into its feed for a region that lacks them: first items, then tombstones. The shard's
/// state decides which rows are next.
///
/// Every region sends all its rows: the region that wrote a row may be leaving, or may not have it yet after it was added
/// again. The versions of such rows are equal, so the second copy has no effect. Settings of an earlier release leave out what
/// a third region wrote.
public struct RegionCopy: ShardEntry, Equatable {
  public static let kind: UInt8 = 23
  public static let changesItems = false

  public var table: TableID
  public var region: String
  /// At most ``ChangeRecord/ordinalsMax``.
  public var rowsMax: UInt32
  /// The row that reaches it is the last.
  public var bytesMax: UInt32
  /// Whether items whose two attribute groups differ in version are also sent among the tombstones. Such an item may have
  /// been a tombstone while the items were sent. Then only it tells that the protected attributes were removed.
  public var sendsRevived = false

  public init(table: TableID, region: String, rowsMax: UInt32 = 256, bytesMax: UInt32 = 128 << 10) {
    self.table = table
    self.region = region
    self.rowsMax = rowsMax
    self.bytesMax = bytesMax
  }

  /// ```
  /// table (u32) | region (string) | rows at most (u32) | bytes at most (u32) | [sends revived items (bool)]
  /// ```
  public func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.string(region)
    writer.u32(rowsMax)
    writer.u32(bytesMax)
    if sendsRevived { writer.bool(true) }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    table = try reader.table()
    region = try reader.string()
    rowsMax = min(try reader.u32(), UInt32(ChangeRecord.ordinalsMax))
    bytesMax = try reader.u32()
    if !reader.isAtEnd { sendsRevived = try reader.bool() }
  }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    do { try copy(shard, at: moment) } catch { shard.cannotApply(error) }
    return nil
  }

  private func copy(_ shard: ShardMachine, at moment: EntryMoment) throws {
    guard let table = shard.tables[table], let replication = table.settings.replication,
      case .walking(let after)? = table.feed.region(region)?.filling
    else { return }
    let elsewhere = replication.others.filter { $0 != region }
    let traces = RowRange.versions(of: self.table)
    // Keys of versions are above those of items.
    let isAtTraces = after.map { !ByteOrder.precedes($0, traces.lower) } ?? false
    let range = isAtTraces ? traces : RowRange.table(self.table)
    let rows = try shard.rows(range, after: after, rowsMax: rowsMax, bytesMax: bytesMax)
    for (ordinal, row) in rows.found.enumerated() {
      let key = isAtTraces ? RowKey(bytes: Array(row.key[4...])) : RowKey(bytes: row.key)
      let item = isAtTraces ? try shard.store.get(key.bytes) : row.value
      let versions = try isAtTraces ? VersionRow.decode(row.value) : shard.regions.versions(of: key)
      guard let versions else { continue }
      if isAtTraces, item != nil {
        guard sendsRevived, case .other = versions.protected else { continue }
      }
      if Self.isSent(versions, by: elsewhere), try !replication.copiesAll || item.map(Self.isMasked) == true {
        continue
      }
      var record = ChangeRecord(
        sequence: moment.sequence + UInt64(ordinal), key: key, old: nil,
        new: item.map { EncodedItem(trusted: $0) }, flags: .isImage, timeMs: moment.timeMs)
      record.version = versions.rest
      record.protected = versions.protected
      record.clock = table.feed.clock
      record.region = region
      shard.append(record, to: table)
    }
    table.feed.set(
      rows.isAtEnd
        ? isAtTraces ? .walked(through: table.feed.end) : .walking(after: traces.lower)
        : .walking(after: rows.found.last?.key),
      ofRegion: region)
    shard.keep(table)
  }

  /// A copy under a residency rule has the version of the whole item. Once the rule is gone, it could take that item's place.
  private static func isMasked(_ item: [UInt8]) throws(MalformedBytes) -> Bool {
    try EncodedItem(trusted: item).encodedValue(named: Residency.marker) != nil
  }

  /// Whether other regions send both attribute groups of an item.
  private static func isSent(_ versions: GroupVersions, by others: [String]) -> Bool {
    others.contains(versions.rest.region) && versions.ofProtected.map { others.contains($0.region) } ?? true
  }
}

/// Sends a region that is too far behind all items and tombstones instead of the changes that it missed. Items that are
/// newer in that region stay.
///
/// ```
/// table id (u32) | region (string)
/// ```
struct RefillRegion: ShardEntry {
  static let kind: UInt8 = 26
  static let changesItems = false

  var table: TableID
  var region: String

  func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.string(region)
  }

  func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    if shard.feed(of: table)?.region(region) != nil { shard.moveReaders(of: table) { $0.refill(region) } }
    return nil
  }
}

extension RefillRegion {
  init(from reader: inout ByteReader) throws(MalformedBytes) {
    table = try reader.table()
    region = try reader.string()
  }
}

extension ShardRegions {
  /// The next slice to copy to a region; nil if none is left.
  public func nextCopy(of id: TableID, to region: String) -> RegionCopy? {
    guard case .walking? = shard.feed(of: id)?.region(region)?.filling else { return nil }
    var slice = RegionCopy(table: id, region: region)
    slice.sendsRevived = shard.tables[id]?.residency != nil
    return slice
  }

  /// Whether all that the shard held has arrived in the region. Children answer for a closed shard (TRAPS 68).
  public func isCopied(_ id: TableID, to region: String) -> Bool {
    !shard.isClosed && shard.feed(of: id)?.isCopied(to: region) == true
      && !shard.awaitsAncestors(for: OutgoingFeed(id, to: region))
  }
}

extension ShardCommand {
  public static func regionCopy(_ copy: RegionCopy) -> ShardCommand { .entry(copy) }

  public static func refillRegion(_ table: TableID, _ region: String) -> ShardCommand {
    .entry(RefillRegion(table: table, region: region))
  }
}
