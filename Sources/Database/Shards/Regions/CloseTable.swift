import Bytes
import Catalog
import Environment
public import Messages
import Store

/// Closes a table that is leaving this region to writes of clients. Changes from other regions are still accepted.
///
/// ```
/// table id (u32)
/// ```
struct CloseTable: ShardEntry {
  static let kind: UInt8 = 27
  static let changesItems = false

  var table: TableID

  func encode(into writer: inout ByteWriter) { writer.table(table) }

  func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    guard let old = shard.tables[table], var replication = old.settings.replication, !replication.isClosed else {
      return nil
    }
    replication.isClosed = true
    var settings = old.settings
    settings.replication = replication
    let closed = ServedTable(settings, feed: old.feed)
    closed.removals = old.removals
    shard.keep(settings, closed)
    return nil
  }
}

extension CloseTable {
  init(from reader: inout ByteReader) throws(MalformedBytes) { table = try reader.table() }
}

/// Before a table leaves this region, its local writes must reach the other regions.
extension ShardRegions {
  /// Whether the leader has to propose that the table is closed. From now on it proposes no write of it.
  public func mustClose(_ id: TableID) -> Bool {
    guard let replication = shard.settings(of: id)?.replication, !replication.isClosed else { return false }
    if !closing.contains(id) { closing.append(id) }
    return true
  }

  /// Whether all that clients wrote here has arrived in these regions.
  public func isSettled(_ id: TableID, in regions: [String]) -> Bool {
    guard let feed = shard.feed(of: id) else { return true }
    #if GANTRY_PLANTS
      if Plants.planted == .strongQuorumDropsWrites, shard.tables[id]?.strongRole == .quorum { return true }
    #endif
    // A transaction that was prepared before the table closed may still commit.
    guard !shard.locks.hasLocks(in: id) else { return false }
    return feed.regions.filter { regions.contains($0.name) }.allSatisfy {
      feed.isCopied(to: $0.name) && ($0.cursor >= feed.end || shard.hasOnlyWritesOfQuorum(in: id, after: $0.cursor))
        && !shard.awaitsAncestors(for: OutgoingFeed(id, to: $0.name))
    }
  }
}

extension ShardCommand {
  public static func closeTable(_ table: TableID) -> ShardCommand { .entry(CloseTable(table: table)) }
}
