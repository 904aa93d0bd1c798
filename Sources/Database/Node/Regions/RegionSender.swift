import Catalog
import Environment
import Messages
import Shards

/// A table in another region.
struct TableElsewhere {
  /// Alike in all regions.
  var name: String
  var table: TableID
  var map: ShardMap
  var isDeleting: Bool = false
}

/// Carries the changes of one table's feed to another region.
struct RegionSender: TableSender {
  private(set) var feed: FeedSender<RegionLane>
  let region: String
  /// Nothing more is read or sent. What is under way may still arrive.
  var isPaused = false
  /// When the sender was made, if nothing has arrived in the region yet. What was known of the region before then may be
  /// about an earlier replica.
  var newSince: Instant?
  /// The table in the other region whose keys the lanes hold; nil before anything was read.
  private var target: TableID?
  /// The feed's count of records for other regions when the sender last reached its end; nil while it is behind.
  private var count: UInt64?

  var table: TableID { feed.table }

  init(table: TableID, _ region: FeedState.Region) {
    self.region = region.name
    feed = FeedSender(
      table: table, from: region.cursor,
      lanes: region.reached.map { RegionLane(shard: $0.shard, applied: $0.sequence) })
  }

  func canRead(_ shard: ShardMachine) -> Bool { !isPaused && feed.canRead(shard) }

  /// Whether the next slice of a copy may go into the feed. A copy proceeds only as fast as the region takes it.
  func wantsCopy(of shard: ShardMachine, bytesMax: UInt64) -> Bool {
    !isPaused && feed.position >= shard.feedEnd(of: table) && feed.waitingCount < FeedFilling<RegionCopy>.waitingMax
      && feed.lanes.reduce(0) { $0 + $1.bytes } < Int(clamping: bytesMax)
  }

  /// Whether this sender is obsolete: a refill has moved the cursor past it, or the other region has a new table.
  func isPassed(by region: FeedState.Region, to there: TableElsewhere) -> Bool {
    feed.position < region.cursor || target.map { $0 != there.table } ?? false
  }

  /// False if changes wait for a shard that has split.
  mutating func follow(_ map: ShardMap) -> Bool { feed.follow(map) }

  /// Reads what is new in the feed, as far as there is room.
  mutating func read(_ shard: ShardMachine, to there: TableElsewhere) throws {
    guard canRead(shard) else { return }
    target = there.table
    guard let state = shard.feed(of: table) else { return }
    // None of the new records is for other regions, so they need not be read.
    if state.endCount == count { return feed.passed(state.end) }
    for record in try feed.nextRecords(shard) {
      if let change = try shard.regions.change(of: record, in: table, for: region, as: there.table) {
        let target = there.map.shard(for: change.key.hash).id
        feed.add(
          to: target, new: { RegionLane(shard: target, applied: 0) },
          { $0.add(change, madeAtMs: record.flags.contains(.isImage) ? nil : record.timeMs) })
      }
      feed.passed(record.sequence)
    }
    count = feed.position >= state.end ? state.endCount : nil
  }

  /// Sends at most one batch for each lane. `send` returns the number of the request.
  mutating func send(
    from source: RegionSource, bytesMax: Int, now: Instant, _ send: (ShardID, RegionBatch) -> UInt64
  ) {
    guard !isPaused else { return }
    feed.send(now: now) { lane in
      lane.nextBatch(from: source, bytesMax: bytesMax, now: now).map { send(lane.shard, $0) }
    }
  }

  /// Returns how many changes arrived, and when they were made.
  mutating func answered(_ request: UInt64, through: UInt64) -> (count: Int, madeAtMs: [UInt64]) {
    let times = feed.lane(of: request)?.times(through: through) ?? []
    return (feed.answered(request, through: through), times)
  }

  mutating func failed(_ request: UInt64, isHurried: Bool, now: Instant) {
    feed.failed(request, isHurried: isHurried, now: now)
  }

  /// The entry that moves the cursor; nil if none is due.
  func advance(now: Instant) -> RegionAdvance? {
    feed.dueAdvance(now: now).map { through in
      RegionAdvance(
        table: table, region: region, through: through,
        reached: feed.lanes.filter { $0.applied > 0 }.map { .init(shard: $0.shard, sequence: $0.applied) })
    }
  }

  mutating func proposed(_ advance: RegionAdvance, now: Instant) { feed.advanced(to: advance.through, now: now) }
}
