import DequeModule
import Environment
import Items
import Messages

/// The queue of one index's changes for one destination shard: the main lane. A delete lane may hold the deletes of rows that move to
/// other shards (``DeleteLanes``).
struct IndexLane: ChangeLane {
  struct Address: Comparable {
    var index: TableID
    /// Marked for a delete lane (``ShardID/ofDeleteLane``).
    var shard: ShardID

    static func < (left: Address, right: Address) -> Bool { (left.index, left.shard) < (right.index, right.shard) }
  }

  let address: Address
  var queue: LaneQueue<Waiting>
  /// Of a delete lane: the newest change of each item in the queue. Some that have arrived may still be listed.
  private var newestOfItems: [RowKey: UInt64] = [:]

  var index: TableID { address.index }
  var shard: ShardID { address.shard.withoutLane }

  /// A change in another lane of the same index that must be applied first.
  struct Precondition {
    /// As in the lane's address.
    var lane: ShardID
    var sequence: UInt64
  }

  struct Waiting: LaneEntry {
    var change: IndexBatch.Change
    var bytes: Int
    /// If the row moves between shards: the shard that must put the new row before this delete is sent.
    var putBy: ShardID?
    /// An earlier change in the other lane to the same shard.
    var follows: Precondition?
    var readAt: Instant

    var sequence: UInt64 { change.sequence }
  }

  /// When a batch leaves, and how large it may be.
  struct Batching {
    /// How long changes are held back before they are sent.
    var delay: Span
    /// A batch is an entry of the log: it has to fit into a segment.
    var bytesMax: Int
  }

  /// Bounds of one batch.
  static let changesMax = 512
  static let bytesMax = 256 << 10
  /// The longest wait for an answer before the batch is sent again.
  static let timeout = Span.milliseconds(1_500)
  static let retryDelay = Span.milliseconds(10)
  static let waitingBytesMax = 2 << 20

  init(index: TableID, shard: ShardID, applied: UInt64) {
    address = Address(index: index, shard: shard)
    queue = LaneQueue(applied: applied)
  }

  mutating func add(_ change: IndexBatch.Change, putBy: ShardID?, follows: Precondition? = nil, now: Instant) {
    let size = 96 + change.putItem.count
    queue.add(Waiting(change: change, bytes: size, putBy: putBy, follows: follows, readAt: now))
  }

  /// Notes whose row the change with that sequence deletes.
  mutating func note(_ item: RowKey, at sequence: UInt64) {
    if newestOfItems.count > 2 * count + Self.arrivedItemsKept {
      newestOfItems = newestOfItems.filter { [applied] in $0.value > applied }
    }
    newestOfItems[item] = sequence
  }

  private static let arrivedItemsKept: Int = 64

  /// The newest noted change of that item, unless it has arrived.
  func lastChange(of item: RowKey) -> Precondition? {
    guard count > 0, let sequence: UInt64 = newestOfItems[item], sequence > applied else { return nil }
    return Precondition(lane: address.shard, sequence: sequence)
  }

  /// The newest change that has not arrived.
  var lastChange: Precondition? { queue.entries.last.map { Precondition(lane: address.shard, sequence: $0.sequence) } }

  var oldestReadAt: Instant? { queue.entries.isEmpty ? nil : queue.entries[0].readAt }

  /// What can be sent now, if anything. `hasArrived` says whether another lane has delivered the change with that sequence.
  mutating func nextBatch(
    from source: ShardID, _ batching: Batching, now: Instant, hasArrived: (_ lane: ShardID, UInt64) -> Bool
  ) -> IndexBatch? {
    if queue.giveUp(after: Self.timeout, now: now) { Probes.hit(.indexBatchIsSentAgain) }
    guard queue.isFree(now: now) else { return nil }
    var changes: [IndexBatch.Change] = []
    var size = 0
    for next in queue.entries {
      guard changes.count < Self.changesMax, next.readAt + batching.delay <= now else { break }
      guard changes.isEmpty || size + next.bytes <= batching.bytesMax else { break }
      if let putBy = next.putBy, !hasArrived(putBy, next.change.sequence) {
        Probes.hit(.indexDeleteWaitsForItsPut)
        break
      }
      if let earlier: Precondition = next.follows, !hasArrived(earlier.lane, earlier.sequence) {
        if earlier.lane.isOfDeleteLane { Probes.hit(.indexPutWaitsForADelete) }
        break
      }
      if changes.isEmpty { changes.reserveCapacity(min(count, Self.changesMax)) }
      changes.append(next.change)
      size += next.bytes
    }
    guard !changes.isEmpty else { return nil }
    return IndexBatch(
      source: address.shard.isOfDeleteLane ? source.ofDeleteLane : source, index: index, predecessor: applied,
      changes: changes)
  }
}
