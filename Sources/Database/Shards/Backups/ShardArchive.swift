import Items
public import Messages
import Raft
public import Store

/// Says where the archives of a shard's tables stand, and holds the leader's part of a cut.
public final class ShardArchive: ShardFeature {
  /// A leader's part of a cut (TRAPS 42).
  public struct Pause {
    public let name: UInt64
    public let tables: [TableID]
    /// While it is set, nothing may change these tables or move a transaction on.
    public var isHolding: Bool = true
    /// The state as of the last entry before the pause; nil until that entry is applied.
    public fileprivate(set) var report: ArchiveReport?

    public init(name: UInt64, tables: [TableID]) {
      self.name = name
      self.tables = tables
    }
  }

  private unowned let shard: ShardMachine
  /// Nil once the cut is void.
  public var pause: Pause?
  /// Rises with each change of an archived table or its archive, and with each snapshot. It is not replicated.
  public internal(set) var revision: UInt64

  /// A report travels in one frame. With more locked images than this the cut is void, and the next one is tried.
  private static let lockedBytesMax: Int = 16 << 20

  init(_ shard: ShardMachine) {
    self.shard = shard
    revision = ChangeRecord.sequence(at: shard.store.applied.index)
  }

  /// Tables that are being archived, ascending.
  public var tables: [TableID] { shard.tables.withArchives }

  /// Those with changes that the object store lacks.
  public var unstored: [TableID] { tables.filter { shard.feed(of: $0)?.archive?.cursor ?? 0 < shard.feedEnd(of: $0) } }

  /// Nil unless that archive of the table is running.
  public func progress(of table: TableID, number: UInt64) -> ArchiveProgress? {
    shard.tables[table]?.feed.archive.flatMap { $0.number == number && $0.duty != .stop ? $0 : nil }
  }

  /// Whether the order would change anything.
  public func isNew(_ order: ArchiveOrder) -> Bool {
    guard let table: ServedTable = shard.tables[order.table] else { return false }
    guard let known: ArchiveProgress = table.feed.archive else { return !shard.isClosed }
    // Its children rely on a closed shard's last changes for as long as the archive lasts.
    if shard.isClosed, order.id == known.id, order.duty != .stop { return false }
    return (order.number, order.duty.rawValue) > (known.number, known.duty.rawValue)
  }

  /// Without transactions. Nil if the replica's state cannot be trusted, or the shard owns no hashes.
  public func report(on tables: [TableID]) -> ArchiveReport? {
    guard shard.damage == nil, let hashes: ClosedRange<UInt64> = shard.range else { return nil }
    return ArchiveReport(
      hashes: hashes,
      tables: tables.compactMap { (id: TableID) -> ArchiveReport.Table? in
        let table: ServedTable? = shard.tables[id]
        guard table?.feed.archive != nil || shard.hasDropped(id) else { return nil }
        return ArchiveReport.Table(
          id: id, progress: table?.feed.archive, end: table?.feed.archiveEnd ?? 0, changedAtMs: table?.changedAtMs,
          hasLocks: table?.isClosed == true && shard.locks.hasLocks(in: id), size: shard.sizes(of: [id])?.first)
      })
  }

  /// To be called when the last entry before the pause is applied.
  public func notePlace() {
    guard let tables: [TableID] = pause?.tables, var report: ArchiveReport = report(on: tables) else { return }
    let wanted: Set<TableID> = Set(tables)
    for (owner, _) in shard.locks.owners {
      for change: PlannedChange in shard.locks.changes(of: owner)
      where change.writes && wanted.contains(change.key.table) {
        report.locked.append((owner, LockedChange(key: change.key, image: change.image)))
      }
    }
    report.committed = shard.transactions.all.filter(\.isCommitted).map(\.begin.id)
    if report.locked.reduce(0, { $0 + $1.change.byteCount }) <= Self.lockedBytesMax { pause?.report = report }
  }

  func stepDown() { pause = nil }
}

extension StoreView {
  /// Visits the records of a table's feed after that sequence, oldest first.
  public func records(of table: TableID, after: UInt64, _ visit: (ChangeRecord) -> ScanStep) throws {
    try scan(from: FeedRow.key(table, after + 1), to: RowRange.feed(of: table).upper) { key, value in
      visit(try ChangeRecord(sequence: try FeedRow.sequence(of: key), value))
    }
  }
}
