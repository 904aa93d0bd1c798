import Bytes
import Catalog
import Items
public import Messages
import Store

/// Reads and trims the streams of a shard's tables.
public final class ShardStreams: ShardFeature {
  private unowned let shard: ShardMachine
  /// For each disabled stream, by table and start time: how far back its last record was searched for.
  private var endsSought: [TableID: [UInt64: UInt64]] = [:]
  /// The weight of all records that this machine has added to any feed. It is not replicated.
  public internal(set) var addedBytes: UInt64 = 0

  init(_ shard: ShardMachine) { self.shard = shard }

  /// Tables with streams, ascending.
  public var tables: [TableID] { shard.tables.withStreams }

  /// The most records that one read examines, so that it stays short even if the stream shows none of them.
  private static let lookedAtMax = 4_096

  /// A page of a stream. The caller has seen to it that the state is new enough.
  public func read(_ read: StreamRead) -> Answer {
    guard shard.damage == nil else { return .refused(.notLeader(leader: nil)) }
    guard let table = shard.tables[feedOf: read.table] else { return .refused(.unknownTable) }
    guard let stream = table.feed.stream(read.startedAtMs) else { return .stream(StreamPage(span: nil)) }
    let span = table.feed.span(of: stream)
    var page = StreamPage(span: span, through: span.horizon)
    if case .after(let sequence) = read.start {
      // In a child, 0 names the place before all its records.
      page.isTrimmed = (sequence == 0 && span.isInherited ? span.since : sequence) < span.horizon
      page.through = max(sequence, span.horizon)
    }
    guard read.recordsMax > 0, !page.isTrimmed else {
      do { page.span?.until = try lastShown(stream, span, of: table) } catch {
        return .refused(shard.unreadable(error))
      }
      return .stream(page)
    }
    do { try fill(&page, of: table, stream, span, read) } catch { return .refused(shard.unreadable(error)) }
    return .stream(page)
  }

  /// The last record of a disabled stream, or the position before its start if it has none. Nil while the stream is on
  /// or the search is unfinished: each call searches further back.
  private func lastShown(
    _ stream: FeedState.Stream, _ span: StreamSpan, of table: ServedTable
  ) throws -> UInt64? {
    let id = table.settings.id
    guard let end = span.until else { return nil }
    let until = min(end, endsSought[id]?[stream.startedAtMs] ?? end)
    let from = max(span.horizon, table.feed.expired)
    guard from < until else { return span.horizon }
    var next = until
    var lookedAt = 0
    var last: UInt64?
    try shard.store.scan(from: FeedRow.key(id, from + 1), to: FeedRow.key(id, until) + [0], reverse: true) {
      key, value in
      let record = try ChangeRecord(sequence: try FeedRow.sequence(of: key), value)
      lookedAt += 1
      next = record.sequence - 1
      if record.shown(by: stream) != nil { last = record.sequence }
      return last != nil || lookedAt >= Self.lookedAtMax ? .stop : .proceed
    }
    endsSought[id, default: [:]][stream.startedAtMs] = last ?? next
    return last ?? (lookedAt >= Self.lookedAtMax ? nil : span.horizon)
  }

  private func fill(
    _ page: inout StreamPage, of table: ServedTable, _ stream: FeedState.Stream, _ span: StreamSpan, _ read: StreamRead
  ) throws {
    // What is expired may still be there for other readers.
    let from = max(page.through, table.feed.expired)
    if from < span.end {
      let id = table.settings.id
      var (lookedAt, bytes, isCut) = (0, 0, false)
      let upper = FeedRow.key(id, span.end) + [0]
      try shard.store.scan(from: FeedRow.key(id, from + 1), to: upper, reverse: false) { key, value in
        let record = try ChangeRecord(sequence: try FeedRow.sequence(of: key), value)
        page.through = record.sequence
        lookedAt += 1
        bytes += value.count
        if let shown = record.shown(by: stream, in: table.settings.replication?.region) { page.records.append(shown) }
        isCut =
          page.records.count >= Int(min(read.recordsMax, StreamRead.recordsMax))
          || bytes >= Int(min(read.bytesMax, StreamRead.pageBytesMax)) || lookedAt >= Self.lookedAtMax
        return isCut ? .stop : .proceed
      }
      if isCut { return }
    }
    page.through = max(page.through, span.until ?? span.end)
  }

  // MARK: Trimming

  /// What streams keep of the table's feed, in bytes.
  public func bytes(of id: TableID) -> UInt64 { shard.tables[feedOf: id]?.feed.streamBytes ?? 0 }

  /// The next slice of records that streams need not show; nil if nothing is due.
  ///
  /// - Parameters:
  ///   - beforeMs: records of that logical time and older are due; nil: none for its age.
  ///   - excessBytes: so much is due besides, oldest first, however young it is. The bounds of a slice do not limit it.
  ///   - dropsCopies: copies for regions and indexes are due too, unless an older record stays.
  public func nextTrim(
    of id: TableID, beforeMs: UInt64?, excessBytes: UInt64 = 0, dropsCopies: Bool = false
  ) throws -> StreamTrim? {
    guard let table = shard.tables[feedOf: id], let first = table.feed.streams.first else { return nil }
    let feed = table.feed
    var trim = StreamTrim(table: id, through: feed.expired, lost: 0, bytes: feed.expiredBytes)
    /// The oldest record that stays.
    var kept: UInt64?
    var (count, bytes) = (0, 0)
    let from = FeedRow.key(id, max(feed.expired, first.since) + 1)
    try shard.store.scan(from: from, to: RowRange.feed(of: id).upper, reverse: false) { key, value in
      let record = try ChangeRecord(sequence: try FeedRow.sequence(of: key), value)
      let isOld = beforeMs.map { record.timeMs <= $0 } ?? false
      let isSpare: Bool = dropsCopies && record.flags.contains(.isImage)
      let isExcess: Bool = trim.bytes < feed.expiredBytes + excessBytes
      let fitsSlice: Bool = count < StreamTrim.recordsMax && bytes < StreamTrim.bytesMax
      guard isExcess || (fitsSlice && (isOld || isSpare)) else {
        kept = record.sequence
        return .stop
      }
      count += 1
      bytes += value.count
      trim.through = record.sequence
      trim.bytes = record.feedBytes
      if feed.streams.contains(where: { record.shown(by: $0) != nil }) { trim.lost = record.sequence }
      return .proceed
    }
    // A disabled stream has no records newer than its end.
    trim.forgotten = feed.streams.filter { stream in
      guard let beforeMs, let closed = stream.closed, closed.atMs <= beforeMs else { return false }
      return kept == nil || kept! > closed.through
    }.map(\.startedAtMs)
    return trim.through > feed.expired || !trim.forgotten.isEmpty ? trim : nil
  }
}

extension ChangeRecord {
  /// The record as the stream shows it; nil if it does not.
  ///
  /// - Parameter region: the shard's own, if the table has replicas in others. An item that expired there was simply
  ///   removed here, as in the service.
  func shown(by stream: FeedState.Stream, in region: String? = nil) -> StreamRecord? {
    guard index == nil, flags.isDisjoint(with: [.changesNothing, .isImage]), stream.shows(sequence) else { return nil }
    let change: StreamRecord.Change = old == nil ? .insert : new == nil ? .remove : .modify
    let isFromElsewhere = region != nil && version != nil && version?.region != region
    return StreamRecord(
      sequence: sequence, timeMs: timeMs, change: change, isExpiry: flags.contains(.isExpiry) && !isFromElsewhere,
      key: key,
      old: stream.view.showsOld ? old : nil, new: stream.view.showsNew ? new : nil)
  }
}
