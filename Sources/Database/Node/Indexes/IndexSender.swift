import Catalog
import Environment
import Messages
import Shards

/// Carries the changes of one table's feed to the shards that hold the table's global indexes.
struct IndexSender: TableSender {
  private(set) var feed: FeedSender<IndexLane>
  /// The progress of each lane as of the last proposed advance.
  private var told: [FeedAdvance.Reached]
  /// The greatest depth at which a row has moved between shards without a delete lane, and the greatest that was asked for.
  private(set) var wantedLaneDepth = -1
  var askedLaneDepth = -1
  /// The last read did not reach the end of the feed.
  private(set) var hasLeftRecords: Bool = false
  /// When the oldest record was seen that has not been read.
  private var unreadSince: Instant?

  var table: TableID { feed.table }

  init(table: TableID, _ state: FeedState) {
    told = state.reached
    feed = FeedSender(
      table: table, from: state.cursor,
      lanes: state.reached.map { IndexLane(index: $0.index, shard: $0.shard, applied: $0.sequence) })
  }

  /// When the oldest undelivered change was seen in the feed.
  var behindSince: Instant? { feed.lanes.lazy.compactMap(\.oldestReadAt).min() ?? unreadSince }

  /// The changes that have not arrived. All unread ones count as one.
  var backlog: Int { feed.waitingCount + (unreadSince == nil ? 0 : 1) }

  /// Returns whether the feed has unread records.
  mutating func notice(_ shard: ShardMachine, now: Instant) -> Bool {
    guard feed.position < shard.feedEnd(of: table) else { return false }
    unreadSince = unreadSince ?? now
    return true
  }

  func canRead(_ shard: ShardMachine) -> Bool { feed.canRead(shard) }

  /// Starts again from the cursor if a destination has split, or if the table had no global index for a while.
  mutating func follow(_ map: ShardMap, _ state: FeedState) {
    if feed.position < state.cursor || !feed.follow(map) { self = IndexSender(table: table, state) }
  }

  /// Reads what is new in the feed, as far as there is room. It must follow the routes' map first.
  mutating func read(_ shard: ShardMachine, _ routes: IndexRoutes, now: Instant) throws {
    guard let state = shard.feed(of: table) else { return }
    feed.removeLanes { state.index($0.index) == nil }
    defer {
      hasLeftRecords = feed.position < shard.feedEnd(of: table)
      if !hasLeftRecords { unreadSince = nil }
    }
    guard canRead(shard) else { return }
    let seenAt = unreadSince.take() ?? now
    for record in try feed.nextRecords(shard) {
      let changes: [IndexChange] = try shard.indexRows.changes(of: record, in: table)
      take(changes, of: Origin(item: record.key, sequence: record.sequence), state, routes, now: seenAt)
    }
  }

  typealias IndexChange = (index: TableID, put: IndexBatch.Row?, delete: RowKey?)

  /// The record of the feed that changes come from.
  struct Origin {
    var item: RowKey
    var sequence: UInt64
  }

  /// Puts the changes of the next record into their lanes.
  mutating func take(
    _ changes: [IndexChange], of origin: Origin, _ state: FeedState, _ routes: IndexRoutes, now: Instant
  ) {
    for (index, put, delete) in changes {
      guard let shard = (put?.key ?? delete).map(routes.shard) else { continue }
      let apart = lane(ofDelete: delete, after: put?.key, at: origin.sequence, routes)
      let change = IndexBatch.Change(sequence: origin.sequence, put: put, delete: apart == nil ? delete : nil)
      // The changes of one item reach a shard in their order, whichever lanes they take.
      let earlier = feed.look(at: .init(index: index, shard: shard.ofDeleteLane)) { $0.lastChange(of: origin.item) }
      add(to: shard, of: index, state) { $0.add(change, putBy: nil, follows: earlier, now: now) }
      guard let apart else { continue }
      let removal = IndexBatch.Change(sequence: origin.sequence, delete: delete)
      addDelete(removal, of: origin, in: index, to: apart, after: shard, state, now: now)
    }
    feed.passed(origin.sequence)
  }

  /// The lane for the delete of a row that moves; nil if it travels with the put.
  private mutating func lane(ofDelete old: RowKey?, after new: RowKey?, at sequence: UInt64, _ routes: IndexRoutes)
    -> ShardID?
  {
    guard let old, let new, let depth = routes.depth(between: old, and: new) else { return nil }
    let shard = routes.shard(of: old)
    if routes.usesDeleteLane(depth: depth, sequence: sequence) { return shard.ofDeleteLane }
    guard shard != routes.shard(of: new) else { return nil }
    wantedLaneDepth = max(wantedLaneDepth, depth)
    return shard
  }

  /// A row that moves to another shard is put there before it is deleted here. In the main lane such a delete holds up all
  /// puts behind it, and those hold up the deletes of other lanes.
  private mutating func addDelete(
    _ change: IndexBatch.Change, of origin: Origin, in index: TableID, to lane: ShardID, after putBy: ShardID,
    _ state: FeedState, now: Instant
  ) {
    guard lane.isOfDeleteLane else { return add(to: lane, of: index, state) { $0.add(change, putBy: putBy, now: now) } }
    // The put of this row may still be under way.
    let earlier: IndexLane.Precondition? = feed.look(at: .init(index: index, shard: lane.withoutLane)) { $0.lastChange }
    add(to: lane, of: index, state) {
      $0.add(change, putBy: putBy, follows: earlier, now: now)
      $0.note(origin.item, at: origin.sequence)
    }
  }

  private mutating func add(
    to lane: ShardID, of index: TableID, _ state: FeedState, _ change: (inout IndexLane) -> Void
  ) {
    feed.add(
      to: .init(index: index, shard: lane),
      new: { IndexLane(index: index, shard: lane, applied: state.reached(index, lane)) }, change)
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
    feed.lanes.map { FeedAdvance.Reached(index: $0.index, shard: $0.address.shard, sequence: $0.applied) }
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
