import DequeModule
import Environment
import Items
import Messages

/// The queue of one index's changes for one destination shard.
struct IndexLane: ChangeLane {
  struct Address: Comparable {
    var index: TableID
    var shard: ShardID

    static func < (left: Address, right: Address) -> Bool { (left.index, left.shard) < (right.index, right.shard) }
  }

  let address: Address
  var queue: LaneQueue<Waiting>

  var index: TableID { address.index }
  var shard: ShardID { address.shard }

  struct Waiting: LaneEntry {
    var change: IndexBatch.Change
    var bytes: Int
    /// If the row moves between shards: the shard that must put the new row before this delete is sent.
    var putBy: ShardID?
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

  mutating func add(_ change: IndexBatch.Change, putBy: ShardID?, now: Instant) {
    let size = 96 + (change.put?.item.bytes.count ?? 0)
    queue.add(Waiting(change: change, bytes: size, putBy: putBy, readAt: now))
  }

  /// What can be sent now, if anything: `isPut` says whether another shard has put the row of that change.
  mutating func nextBatch(
    from source: ShardID, _ batching: Batching, now: Instant, isPut: (ShardID, UInt64) -> Bool
  ) -> IndexBatch? {
    if queue.giveUp(after: Self.timeout, now: now) { Probes.hit(.indexBatchIsSentAgain) }
    guard queue.isFree(now: now) else { return nil }
    var changes: [IndexBatch.Change] = []
    var size = 0
    for next in queue.entries {
      guard changes.count < Self.changesMax, next.readAt + batching.delay <= now else { break }
      guard changes.isEmpty || size + next.bytes <= batching.bytesMax else { break }
      if let putBy = next.putBy, !isPut(putBy, next.change.sequence) {
        Probes.hit(.indexDeleteWaitsForItsPut)
        break
      }
      changes.append(next.change)
      size += next.bytes
    }
    guard !changes.isEmpty else { return nil }
    return IndexBatch(source: source, index: index, predecessor: applied, changes: changes)
  }
}
