import Environment
import Messages
import Replicas
import Shards

/// Bounds the changes that the led shards keep for other regions. A region that is too far behind is refilled: it gets a
/// copy of the table instead of the changes that it missed.
struct RegionBacklogs {
  /// One table of one shard, for one region.
  private struct Backlog {
    let table: TableID
    let region: String
    var copies: CopyTally = CopyTally()
    /// What refills have skipped, and up to which sequence. The region lacks it until the copy has arrived.
    var skipped: (waiting: ShardRegions.Waiting, through: UInt64)?
    /// The place after which changes wait, and since when they do; nil if none waits.
    var standstill: (place: UInt64, since: Instant)?

    func isSettled(in feed: FeedState) -> Bool {
      feed.isCopied(to: region) && (feed.region(region)?.cursor ?? 0) >= (skipped?.through ?? 0)
    }
  }

  private var led: LedShards<[Backlog]> = LedShards()
  private var lookAt: Instant = .zero
  /// How often a region was too far behind.
  private(set) var refills: UInt64 = 0

  private static let interval: Span = .seconds(1)
  /// The pause between two slices of a search for copies.
  private static let readInterval: Span = .milliseconds(10)

  /// True if it proposed a refill.
  mutating func bound(on node: Node, bytesMax: UInt64, now: Instant) -> Bool {
    guard now >= lookAt else { return false }
    lookAt = now + Self.interval
    let before: UInt64 = refills
    led.keep(on: node) { $0.replicates }
    for replica in node.replicas where replica.replicates && replica.isServing {
      guard let shard: ShardMachine = replica.shard else { continue }
      let place: Int = led.place(of: replica, new: [])
      var backlogs: [Backlog] = Self.backlogs(of: shard, known: led[place])
      for one in backlogs.indices {
        do { try bound(&backlogs[one], replica, bytesMax: bytesMax, now: now) } catch { shard.cannotRead(error) }
      }
      led[place] = backlogs
    }
    return refills > before
  }

  private static func backlogs(of shard: ShardMachine, known: [Backlog]) -> [Backlog] {
    let byTable: [TableID: [Backlog]] = Dictionary(grouping: known, by: \.table)
    return shard.regions.owingTables.flatMap { (table: TableID) -> [Backlog] in
      (shard.feed(of: table)?.regions ?? []).map { (region: FeedState.Region) -> Backlog in
        byTable[table]?.first { $0.region == region.name } ?? Backlog(table: table, region: region.name)
      }
    }
  }

  /// Only changes count. If copies did, each refill would cause the next.
  private mutating func bound(_ backlog: inout Backlog, _ replica: Replica, bytesMax: UInt64, now: Instant) throws {
    guard let shard: ShardMachine = replica.shard, let feed: FeedState = shard.feed(of: backlog.table),
      let cursor: UInt64 = feed.region(backlog.region)?.cursor
    else { return }
    if backlog.isSettled(in: feed) { backlog.skipped = nil }
    let place: UInt64 = max(cursor, backlog.skipped?.through ?? 0)
    let waiting: ShardRegions.Waiting = try shard.regions.waiting(in: backlog.table, after: place)
    if waiting.changes == 0 {
      backlog.standstill = nil
    } else if backlog.standstill?.place != place {
      backlog.standstill = (place, now)
    }
    // A closed shard has no items for a refill, and its feed grows no more.
    guard !shard.isClosed else { return }
    let weight: CopyTally.Weight = backlog.copies.weigh(newest: waiting.bytes, of: feed)
    if weight.changes > bytesMax {
      guard replica.propose(.refillRegion(backlog.table, backlog.region)) else { return }
      Probes.hit(.regionIsRefilled)
      refills += 1
      backlog.skipped = (waiting.adding(older: backlog.skipped?.waiting), feed.end)
    } else if weight.changes + weight.unread > bytesMax {
      try backlog.copies.read(backlog.table, after: place, in: shard)
      lookAt = now + Self.readInterval
    }
  }

  /// For how long this leader has seen changes wait and none of them arrive, by its steady clock.
  func standstill(for region: String, of table: TableID, _ replica: Replica, now: Instant) -> Span {
    let backlog: Backlog? = led.state(of: replica.group)?.first { $0.table == table && $0.region == region }
    return now.since(backlog?.standstill?.since ?? now)
  }

  /// What a region lacks of a table: the records after `place`, and what refills have skipped.
  func missing(
    in region: String, of table: TableID, after place: UInt64, _ replica: Replica
  ) throws -> ShardRegions.Waiting {
    guard let shard: ShardMachine = replica.shard, let feed: FeedState = shard.feed(of: table) else { return .init() }
    let backlog: Backlog? = led.state(of: replica.group)?.first {
      $0.table == table && $0.region == region && !$0.isSettled(in: feed)
    }
    let start: UInt64 = max(place, backlog?.skipped?.through ?? 0)
    var missing: ShardRegions.Waiting = try shard.regions.waiting(in: table, after: start)
    missing = missing.adding(older: backlog?.skipped?.waiting)
    // A new leader does not know what was skipped, but must not say that nothing is missing.
    if shard.regions.nextCopy(of: table, to: region) != nil { missing.changes = max(missing.changes, 1) }
    return missing
  }
}

extension ShardRegions.Waiting {
  fileprivate func adding(older: Self?) -> Self {
    guard var sum: Self = older else { return self }
    sum.changes += changes
    sum.bytes += bytes
    sum.sinceMs = sum.sinceMs ?? sinceMs
    return sum
  }
}
