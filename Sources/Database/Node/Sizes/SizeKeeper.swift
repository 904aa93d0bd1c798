import Environment
import Messages
import Raft
import Replicas
import Shards

/// Decides when the rows of which replica are counted. All of the node's replicas are, leading or not, so that any of them can
/// say how much its shard holds.
///
/// A count goes through the rows slice by slice and begins when the shard's items have not changed for a second. If they do
/// not change meanwhile either it is exact; else another one follows. While writes go on without a pause there are
/// estimates. A replica that replays its log or catches up makes none: it would be far too low. The more rows a replica has, the
/// less often it counts (``CountPauses``).
struct SizeKeeper {
  private struct Pass {
    var group: GroupID
    /// It differs if the store was replaced meanwhile.
    var shard: ShardMachine
    var beganAt: Instant
    /// The replica was not behind its group when the count began.
    var isCurrent: Bool
    /// How many replicas the node had then.
    var replicas: Int
    var next: [UInt8]?
    var count: ShardMachine.Count
  }

  private struct Watched {
    /// The newest change of an item that was seen, and when.
    var changedAt: LogIndex
    var seenAt: Instant
    /// No count begins before.
    var restsUntil = Instant.zero
    var followerRestsUntil: Instant = .zero
    /// From here on a count does not wait until the items are at rest.
    var isPatientUntil = Instant.zero
  }

  struct Slice {
    var group: GroupID
    /// Nil: from the first row on.
    var lower: [UInt8]?
    var rowsMax: Int
  }

  private var pass: Pass?
  private var isReading = false
  private var known: [GroupID: Watched] = [:]
  /// Of one slice: some 20 ms of a thread.
  var rowsMax = 32_768
  /// The same while the items change. A tick follows each slice, so the count then leaves the processor to the writes.
  private static let rowsMaxUnderWrites: Int = 2_048

  /// Items that have not changed for so long are at rest.
  static let quiet = Span.seconds(1)

  /// The group whose count is under way.
  var counted: GroupID? { pass?.group }

  /// What to read next; nil while a slice is being read, and if nothing is due. To be called with each tick.
  mutating func next(_ replicas: [Replica], of total: Int, now: Instant) -> Slice? {
    for replica in replicas { look(replica, now: now) }
    if isReading { return nil }
    if let current = pass, !replicas.contains(where: { $0.shard === current.shard && !$0.isSwitching }) { pass = nil }
    pass = pass ?? begin(replicas, of: total, now: now)
    guard let pass else { return nil }
    isReading = true
    let isWritten: Bool = pass.shard.itemsChangedAt != pass.count.asOf
    return Slice(
      group: pass.group, lower: pass.next, rowsMax: isWritten ? min(rowsMax, Self.rowsMaxUnderWrites) : rowsMax)
  }

  private mutating func look(_ replica: Replica, now: Instant) {
    guard let shard = replica.shard, known[replica.group]?.changedAt != shard.itemsChangedAt else { return }
    known[replica.group, default: Watched(changedAt: 0, seenAt: now)].changedAt = shard.itemsChangedAt
    known[replica.group]?.seenAt = now
  }

  /// The replica whose turn it is: of those that are due the one that has rested longest.
  private func begin(_ replicas: [Replica], of total: Int, now: Instant) -> Pass? {
    var first: (pass: Pass, since: Instant)?
    // A blank replica would say that its shard is empty.
    for replica in replicas where replica.raft.applied > 0 {
      guard let shard = replica.shard, shard.damage == nil, !replica.isSwitching, let known = known[replica.group],
        shard.count?.asOf != shard.itemsChangedAt,
        (replica.raft.isLeader ? known.restsUntil : known.followerRestsUntil) <= now || shard.count == nil
      else { continue }
      let isCurrent: Bool = replica.isServing || replica.staleness(now: now).map { $0 <= Self.quiet } == true
      let isOverdue: Bool = shard.count == nil || known.isPatientUntil <= now
      guard known.seenAt + Self.quiet <= now || isCurrent && isOverdue else { continue }
      if let first, first.since <= known.restsUntil { continue }
      let count = ShardMachine.Count(asOf: shard.itemsChangedAt)
      let pass: Pass = Pass(
        group: replica.group, shard: shard, beganAt: now, isCurrent: isCurrent, replicas: total, count: count)
      first = (pass, known.restsUntil)
    }
    return first?.pass
  }

  /// Takes what a slice had; nil if it could not be read: whoever else reads the store says why.
  mutating func read(_ slice: RowSlice?, now: Instant) {
    isReading = false
    guard var pass else { return }
    for (table, size) in slice?.sizes ?? [:] { pass.count.sizes[table, default: TableSize()] += size }
    pass.next = slice?.next
    self.pass = pass.next == nil ? nil : pass
    guard pass.next == nil else { return }
    if slice != nil { pass.shard.count = pass.count }
    var size: TableSize = TableSize()
    for part: TableSize in pass.count.sizes.values { size += part }
    let pauses: CountPauses = CountPauses(took: now.since(pass.beganAt), size: size, replicas: pass.replicas)
    known[pass.group]?.restsUntil = now + pauses.rest
    known[pass.group]?.followerRestsUntil = now + (pass.isCurrent ? pauses.restOfFollower : pauses.rest)
    known[pass.group]?.isPatientUntil = pass.isCurrent ? now + pauses.patience : now
  }
}
