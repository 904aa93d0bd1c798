import Catalog
import Items
import Messages

/// Rows in the order of their keys. After an error the same call can be made again.
protocol SortedRowSource {
  /// The first row above `key`; nil if there is none. Each call's key is at least that of the call before.
  mutating func row(after key: [UInt8]) throws(ArchiveError) -> ArchivedRow?
}

/// The items of a base, with one slice in memory.
struct BaseRows: SortedRowSource {
  private let archive: Archive
  private let name: String
  private var slices: ArraySlice<SliceEntry>?
  private var rows: ArraySlice<ArchivedRow> = []

  init(_ base: ArchiveBase, in archive: Archive) {
    self.archive = archive
    name = base.name
  }

  mutating func row(after key: [UInt8]) throws(ArchiveError) -> ArchivedRow? {
    if slices == nil { slices = try archive.read(name, SliceEntry.decode)[...] }
    while true {
      while let first: ArchivedRow = rows.first {
        if ByteOrder.precedes(key, first.key) { return first }
        rows.removeFirst()
      }
      guard let slice: SliceEntry = slices?.first else { return nil }
      if ByteOrder.precedes(key, slice.lastKey) { rows = try archive.read(slice.name, BaseSlice.decode)[...] }
      slices?.removeFirst()
    }
  }
}

/// The items that changed in a part of the feed, as they are at a cut, with one window in memory.
struct ChangedRows: SortedRowSource {
  private let load: ([UInt8]) throws(ArchiveError) -> ChangeWindow
  /// Descending.
  private var rows: [ArchivedRow] = []
  private var isLastWindow: Bool = false

  init(_ part: Cut.Part, of point: RestorePoint, since: UInt64, through: UInt64, _ reading: Reading) {
    load = { (after: [UInt8]) throws(ArchiveError) -> ChangeWindow in
      var window: ChangeWindow = ChangeWindow(after: after, bytesMax: reading.windowBytes)
      try window.read(part, of: point, since: since, through: through, in: reading.archive)
      return window
    }
  }

  mutating func row(after key: [UInt8]) throws(ArchiveError) -> ArchivedRow? {
    while let last: ArchivedRow = rows.last, !ByteOrder.precedes(key, last.key) { rows.removeLast() }
    if rows.isEmpty, !isLastWindow {
      let window: ChangeWindow = try load(key)
      rows = window.rows
      isLastWindow = window.limit == nil
    }
    return rows.last
  }
}

/// The items of one shard at a cut: its base under its changes. Deleted items are rows without an item.
struct ShardRows: SortedRowSource {
  private var base: BaseRows
  private var changed: ChangedRows
  /// The base of an ancestor has rows on both sides of these.
  private let start: [UInt8]
  private let lastHash: UInt64

  init(_ part: Cut.Part, of point: RestorePoint, _ reading: Reading) {
    start = RowKey(table: point.table.id, hash: part.hashes.lowerBound).bytes
    lastHash = part.hashes.upperBound
    base = BaseRows(part.base, in: reading.archive)
    changed = ChangedRows(part, of: point, since: part.base.since, through: part.neededThrough, reading)
  }

  mutating func row(after key: [UInt8]) throws(ArchiveError) -> ArchivedRow? {
    let stored = try base.row(after: ByteOrder.precedes(key, start) ? start : key).flatMap {
      RowKey(bytes: $0.key).hash <= lastHash ? $0 : nil
    }
    guard let change: ArchivedRow = try changed.row(after: key) else { return stored }
    if let stored, ByteOrder.precedes(stored.key, change.key) { return stored }
    return change
  }

  /// The keys of the calls must ascend.
  mutating func item(_ key: [UInt8]) throws(ArchiveError) -> EncodedItem? {
    // Only the keys of one hash lie between the two, so the search skips whole slices and stays short.
    var after: [UInt8] = Array(key.prefix(RowKey.headerBytes))
    if ByteOrder.precedes(after, sought) { after = sought }
    while let row: ArchivedRow = try row(after: after), !ByteOrder.precedes(key, row.key) {
      if row.key == key { return row.item }
      after = row.key
      sought = after
    }
    return nil
  }

  /// The highest key that ``item(_:)`` has passed.
  private var sought: [UInt8] = []
}

/// Where a reader reads, and how much memory it gives to changes.
struct Reading {
  let archive: Archive
  let windowBytes: Int
}
