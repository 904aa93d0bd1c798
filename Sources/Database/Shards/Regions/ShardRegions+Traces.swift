import Bytes
import Catalog
import Environment
public import Messages
import Store

/// Decides when a tombstone may be removed.
///
/// A tombstone keeps an older put from bringing its item back, here and in a region that is added. So it stays until
/// every region has it, and no shard of any region has an older change to send (``RegionMark``). The leader lists
/// tombstones first and asks for marks afterwards, so that each mark covers the whole list.
extension ShardRegions {
  /// One slice of a scan through the versions of a table.
  public struct TraceSlice: Sendable {
    public var traces: [Tombstone] = []
    /// Where the next slice begins; nil at the end.
    public var next: [UInt8]?
  }

  /// The tombstones among the next `rowsMax` versions after that key.
  public func traces(of table: TableID, after: [UInt8]?, rowsMax: UInt32) throws -> TraceSlice {
    let rows = try shard.rows(.versions(of: table), after: after, rowsMax: rowsMax, bytesMax: .max)
    var slice = TraceSlice(next: rows.isAtEnd ? nil : rows.found.last?.key)
    for row in rows.found {
      let key = RowKey(bytes: Array(row.key[4...]))
      guard try shard.store.get(key.bytes) == nil else { continue }
      slice.traces.append(Tombstone(key: key, versions: try VersionRow.decode(row.value)))
    }
    return slice
  }

  /// How many removals this replica has applied since it was opened: while it stays the same there are no new
  /// tombstones.
  public func removals(in table: TableID) -> UInt64 { shard.tables[table]?.removals ?? 0 }

  /// Nil if the table has no replicas. A closed shard has no mark either: its clock says nothing of its children's writes.
  public func mark(of id: TableID) -> RegionMark? {
    guard !shard.isClosed, let table = shard.tables[id], table.settings.replication != nil else { return nil }
    let feed = table.feed
    #if GANTRY_PLANTS
      if Plants.planted == .markIgnoresAncestors, shard.awaitsAncestors {
        return RegionMark(clock: feed.clock, end: feed.end, settled: feed.end)
      }
    #endif
    // In a child, the sequence 1 stands for all changes of its ancestors. So an empty feed can be unsettled (TRAPS 67).
    let start: UInt64 = shard.splitting.parent == nil ? 0 : 1
    let isFilled = feed.regions.allSatisfy { isCopied(id, to: $0.name) }
    let settled = max(start, feed.regions.map(\.cursor).min() ?? feed.end)
    return RegionMark(clock: feed.clock, end: max(start, feed.end), settled: isFilled ? settled : 0)
  }

  /// Whether a leader has to propose an entry so that its clock reaches a time; what it proposes from now on is above it.
  public func mustRaiseClock(of table: TableID, to time: UInt64) -> Bool {
    guard let feed = shard.feed(of: table), feed.clock < time else { return false }
    proposedClock = max(proposedClock, time)
    return true
  }
}
