import Environment
import Messages
import Shards

/// Carries the changes of one table's feed to the shards that hold the table's global indexes.
struct IndexSender: TableSender {
  private(set) var feed: FeedSender<IndexLane>
  /// The progress of each lane as of the last proposed advance.
  private var told: [FeedAdvance.Reached]

  var table: TableID { feed.table }

  init(table: TableID, _ state: FeedState) {
    told = state.reached
    feed = FeedSender(
      table: table, from: state.cursor,
      lanes: state.reached.map { IndexLane(index: $0.index, shard: $0.shard, applied: $0.sequence) })
  }

  /// When the oldest undelivered change was read from the feed.
  var behindSince: Instant? { feed.lanes.compactMap { $0.oldest?.readAt }.min() }

  func canRead(_ shard: ShardMachine) -> Bool { feed.canRead(shard) }

  /// Reads what is new in the feed, as far as there is room.
  mutating func read(_ shard: ShardMachine, shardOf: (RowKey) -> ShardID, now: Instant) throws {
    guard let state = shard.feed(of: table) else { return }
    feed.removeLanes { state.index($0.index) == nil }
    guard canRead(shard) else { return }
    for record in try feed.nextRecords(shard) {
      for change in try shard.indexRows.changes(of: record, in: table) {
        add(change, of: record.sequence, state, shardOf, now: now)
      }
      feed.passed(record.sequence)
    }
  }

  /// A row that moves to another shard is put there before it is deleted here.
  private mutating func add(
    _ change: (index: TableID, put: IndexBatch.Row?, delete: RowKey?), of sequence: UInt64, _ state: FeedState,
    _ shardOf: (RowKey) -> ShardID, now: Instant
  ) {
    let putBy = change.put.map { shardOf($0.key) }
    let deletedBy = change.delete.map(shardOf)
    if let putBy {
      let delete = deletedBy == putBy ? change.delete : nil
      add(.init(sequence: sequence, put: change.put, delete: delete), of: change.index, to: putBy, nil, state, now)
    }
    if let deletedBy, deletedBy != putBy {
      add(.init(sequence: sequence, delete: change.delete), of: change.index, to: deletedBy, putBy, state, now)
    }
  }

  private mutating func add(
    _ change: IndexBatch.Change, of index: TableID, to shard: ShardID, _ putBy: ShardID?, _ state: FeedState,
    _ now: Instant
  ) {
    feed.add(
      to: .init(index: index, shard: shard),
      new: { IndexLane(index: index, shard: shard, applied: state.reached(index, shard)) },
      { $0.add(change, putBy: putBy, now: now) })
  }

  /// Sends at most one batch for each lane. `send` returns the number of the request.
  mutating func send(
    from source: ShardID, _ batching: IndexLane.Batching, now: Instant, _ send: (ShardID, IndexBatch) -> UInt64
  ) {
    guard feed.waitingCount > 0 else { return }
    let applied = reached
    feed.send(now: now) { lane in
      let index = lane.index
      let batch = lane.nextBatch(from: source, batching, now: now) { shard, sequence in
        applied.contains { $0.index == index && $0.shard == shard && $0.sequence >= sequence }
      }
      return batch.map { send(lane.shard, $0) }
    }
  }

  /// The newest change that each shard is known to have applied.
  private var reached: [FeedAdvance.Reached] {
    feed.lanes.map { FeedAdvance.Reached(index: $0.index, shard: $0.shard, sequence: $0.applied) }
  }

  /// Returns how many changes arrived.
  mutating func answered(_ request: UInt64, through: UInt64) -> Int { feed.answered(request, through: through) }

  mutating func failed(_ request: UInt64, isHurried: Bool, now: Instant) {
    feed.failed(request, isHurried: isHurried, now: now)
  }

  /// The entry that moves the cursor; nil if none is due.
  func advance(now: Instant) -> FeedAdvance? {
    feed.dueAdvance(now: now).map { through in
      FeedAdvance(
        table: table, through: through, reached: reached.filter { $0.sequence > 0 && !told.contains($0) })
    }
  }

  mutating func proposed(_ advance: FeedAdvance, now: Instant) {
    feed.advanced(to: advance.through, now: now)
    told = reached
  }
}
