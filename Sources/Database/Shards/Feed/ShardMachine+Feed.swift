import Bytes
import Catalog
import Items
public import Messages
import Raft
public import Store

/// The feeds of tables: every change of an item, in order, for readers that run beside a leader. The state that they need is
/// replicated.
extension ShardMachine {
  /// Where the readers of a table's feed stand; nil if it has none.
  public func feed(of table: TableID) -> FeedState? { tables[feedOf: table]?.feed }

  /// The newest record, 0 if there was none.
  public func feedEnd(of table: TableID) -> UInt64 { tables[table]?.feed.end ?? 0 }

  /// The records after that sequence, oldest first. The record that reaches `bytesMax` is the last.
  public func records(
    of table: TableID, after: UInt64, countMax: Int, bytesMax: Int
  ) throws -> [ChangeRecord] {
    var records: [ChangeRecord] = []
    var bytes = 0
    let upper = RowRange.feed(of: table).upper
    guard after < .max else { return [] }
    try store.scan(from: FeedRow.key(table, after + 1), to: upper, reverse: false) { key, value in
      records.append(try ChangeRecord(sequence: try FeedRow.sequence(of: key), value))
      bytes += value.count
      return records.count < countMax && bytes < bytesMax ? .proceed : .stop
    }
    return records
  }

  /// A reader of the feed found it unreadable: the replica must not act any more.
  public func cannotRead(_ error: any Error) { damage = damage ?? "Its change feed cannot be read: \(error)." }

  /// Records are written once, at the end of their table's feed, and are removed from its front.
  public static let appendedRows = AppendedKeys(
    prefix: RowRange.feeds.lower, strandBytes: RowRange.feed(of: TableID(0)).lower.count)

  // MARK: What entries do

  /// Sets or removes an item, its rows in local indexes, and a record in the feed.
  ///
  /// The image before is that of the store: every replica that applies the entry finds the same.
  ///
  /// - Parameters:
  ///   - versions: those of a table with replicas in other regions.
  ///   - arrived: the version of a change that another region made. An item that is merged from two may have this region's own
  ///     version, and does not leave again.
  func change(
    _ table: ServedTable, _ key: RowKey, to new: EncodedItem?, flags: ChangeRecord.Flags = [],
    versions: GroupVersions?, arrived: ItemVersion? = nil, at moment: EntryMoment, ordinal: UInt64 = 0
  ) {
    do {
      let old = try replace(key, by: new, in: table)
      for plan in table.locals { indexRows.write(try plan.change(from: old, to: new, base: key)) }
      if let versions { regions.set(versions, of: key, in: table) }
      if versions != nil, new == nil {
        table.removals += 1
        regions.removals += 1
      }
      guard table.hasFeed else { return }
      var record = ChangeRecord(
        sequence: moment.sequence + ordinal, key: key, old: old, new: new, flags: flags,
        // The shard's own time stands still while no client writes.
        timeMs: arrived == nil ? moment.timeMs : max(moment.timeMs, table.feed.timeMs))
      if table.needsOldImages, old == new { record.flags.insert(.changesNothing) }
      record.version = arrived ?? versions?.rest
      record.clock = table.feed.clock
      table.changedAtMs = arrived == nil && flags.isEmpty ? moment.timeMs : nil
      table.strip(&record)
      append(record, to: table)
    } catch {
      cannotApply(error)
    }
  }

  /// Sets or removes an item's row. Returns the image before, if anybody needs it.
  private func replace(_ key: RowKey, by new: EncodedItem?, in table: ServedTable) throws -> EncodedItem? {
    if table.needsOldImages || table.expiryIndex != nil {
      let old = try store.exchange(key.bytes, new?.bytes).map { EncodedItem(trusted: $0) }
      try table.expiryIndex?.change(key, from: old, to: new, in: store)
      return table.needsOldImages ? old : nil
    }
    if let new { store.put(key.bytes, new.bytes) } else { store.delete(key.bytes) }
    return nil
  }

  /// The same for a write of this region.
  ///
  /// - Parameter version: nil if the entry does not tell it.
  func change(
    _ table: ServedTable, _ key: RowKey, to new: EncodedItem?, flags: ChangeRecord.Flags = [],
    version: ItemVersion?, at moment: EntryMoment, ordinal: UInt64 = 0
  ) {
    do {
      let version = version ?? regions.laterVersion(in: table, timeMs: moment.timeMs)
      let versions = try version.map { version in
        try regions.versions(of: key, version, writing: new, in: table, withProposed: false)
      }
      change(table, key, to: new, flags: flags, versions: versions, at: moment, ordinal: ordinal)
    } catch {
      cannotApply(error)
    }
  }

  func append(_ record: ChangeRecord, to table: ServedTable) {
    var record = record
    if table.isArchived { archive.revision += 1 }
    table.feed.end = record.sequence
    table.feed.endBytes += record.weight
    streams.addedBytes += record.weight
    record.feedBytes = table.feed.endBytes
    if let version = record.version, !table.feed.regions.isEmpty {
      if record.region != nil || version.region == table.settings.replication?.region { table.feed.endCount += 1 }
      record.regionCount = table.feed.endCount
    }
    store.put(FeedRow.key(table.settings.id, record.sequence), record.encode())
    tables.followFeed(of: table)
  }

  /// Moves the cursors of a table's feed, and removes the records that no reader needs any more.
  func moveReaders(of id: TableID, _ body: (inout FeedState) -> Void) {
    guard let table = tables[feedOf: id] else { return }
    let before = table.spare
    body(&table.feed)
    keep(table)
    remove(table, after: before, through: table.spare)
  }

  /// Stores the state of a table's feed, with its cursors.
  func keep(_ table: ServedTable) {
    store.put(StateRow.feed(table.settings.id).bytes, table.feed.encode())
    tables.followFeed(of: table)
  }

  /// Removes records that no reader needs.
  func remove(_ table: ServedTable, after: UInt64, through: UInt64) {
    guard after < through else { return }
    let id = table.settings.id
    do {
      try store.deletePutOnce(from: FeedRow.key(id, after + 1), to: FeedRow.key(id, through) + [0])
    } catch {
      cannotApply(error)
    }
  }

  /// Finds the newest record, if there is one. The feed's end is not stored with each write.
  func findFeedEnd(_ id: TableID) throws {
    guard let table = tables[feedOf: id] else { return }
    let feed = RowRange.feed(of: id)
    try store.scan(from: feed.lower, to: feed.upper, reverse: true) { key, value in
      let newest = try ChangeRecord(sequence: try FeedRow.sequence(of: key), value)
      // A record that the stored state covers may have an outdated count, or none.
      if newest.sequence > table.feed.end { table.feed.endCount = newest.regionCount }
      table.feed.end = newest.sequence
      table.feed.endBytes = newest.feedBytes
      table.feed.clock = max(table.feed.clock, newest.clock)
      return .stop
    }
    tables.followFeed(of: table)
  }

  /// The rows after that key, up to `rowsMax` rows or `bytesMax` bytes.
  func rows(
    _ all: RowRange, after: [UInt8]?, rowsMax: UInt32, bytesMax: UInt32
  ) throws -> (found: [(key: [UInt8], value: [UInt8])], isAtEnd: Bool) {
    var found: [(key: [UInt8], value: [UInt8])] = []
    var bytes = 0
    var isAtEnd = true
    try store.scan(from: after.map { $0 + [0] } ?? all.lower, to: all.upper, reverse: false) { key, value in
      guard found.count < Int(rowsMax), bytes < Int(bytesMax) else {
        isAtEnd = false
        return .stop
      }
      found.append((key, value))
      bytes += key.count + value.count
      return .proceed
    }
    return (found, isAtEnd)
  }
}
