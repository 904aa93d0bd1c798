import Archive
import Messages
import Shards
import Store

/// The next changes of a feed, as one object. Read on a thread.
struct ChangesRead {
  var batch: ChangeBatch
  /// What moves the cursor once the object is stored.
  var advance: ArchiveAdvance

  /// Many small objects make a restore slow too, so each counts as this much at least.
  private static let weightMin: Int = 32 << 10

  /// - Parameter feed: as of the view's entry.
  init(
    _ view: StoreView, of table: TableID, _ feed: FeedState, _ progress: ArchiveProgress, after: UInt64, bytesMax: Int
  ) throws {
    var batch: ChangeBatch = ChangeBatch(keepsOld: progress.firstBase.map { after < $0.through } ?? true)
    var last: (sequence: UInt64, feedBytes: UInt64) = (feed.end, feed.endBytes)
    try view.records(of: table, after: after) { (record: ChangeRecord) -> ScanStep in
      guard !record.flags.contains(.isImage) else { return .proceed }
      batch.add(record.key, old: record.old, new: record.new, sequence: record.sequence, timeMs: record.timeMs)
      guard batch.byteCount >= bytesMax else { return .proceed }
      last = (record.sequence, record.feedBytes)
      return .stop
    }
    self.batch = batch
    advance = ArchiveAdvance(
      table: table, number: progress.number, after: after, through: last.sequence, feedBytes: last.feedBytes,
      weight: UInt64(max(batch.byteCount, Self.weightMin)))
  }
}

extension BaseSlice {
  /// The next items of a table, read on a thread. The slice is empty at the table's end.
  init(_ view: StoreView, of table: TableID, after: [UInt8]?, bytesMax: Int) throws {
    let rows: RowRange = .table(table)
    var slice: BaseSlice = BaseSlice()
    try view.scan(from: after.map { $0 + [0] } ?? rows.lower, to: rows.upper) { key, item in
      slice.add(key: key, item: item)
      return slice.byteCount >= bytesMax ? .stop : .proceed
    }
    self = slice
  }
}
