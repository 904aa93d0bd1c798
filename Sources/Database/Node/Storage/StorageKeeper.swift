import Bytes
import Environment
import Journal
import Raft
import Replicas
import Shards
import Store

/// Decides what is written to the stores next: it flushes overlays, makes checkpoints, writes what is only appended,
/// removes the rows of dropped tables, and merges sorted files. There is one step at a time for the whole node, so that the log always has its share of
/// the disk.
struct StorageKeeper {
  struct Task {
    enum Step {
      case flush
      case checkpoint
      case spill
      case merge
      case compact
      case removeRows(RowRange)
    }

    var group: GroupID
    var step: Step
    var job: StoreJob
  }

  private struct Keeping {
    var group: GroupID
    /// Rows that are still to be removed, each with the entry and the time since which nobody reads them.
    var dropped: [(rows: RowRange, index: LogIndex, since: Instant)] = []
    /// After a failed step nothing is tried before this time.
    var retryAt = Instant.zero
    /// The same for merges alone. A merge that fails does not hold flushes back.
    var mergeRetryAt: Instant = .zero
    /// When an idle store next looks whether the disk still has room for its sorted files.
    var roomCheckAt: Instant = .zero
    /// A step has found no space, and no flush has succeeded since.
    var lacksSpace: Bool = false
  }

  private let configuration: NodeConfiguration
  /// Ascending by group, as the node's replicas are.
  private var keeping: [Keeping]
  /// Its steps come after flushes and before merges.
  var compacting: (replica: Replica, compaction: StoreCompaction)?
  /// Every overlay is flushed at once (``DiskReserve``).
  var isSpaceTight = false
  /// The group of the step under way.
  private(set) var running: GroupID?
  /// Whether that step merges sorted files.
  private(set) var isMerging = false

  private static let retryDelay = Span.seconds(1)
  private static let roomCheckInterval: Span = .seconds(5)
  private static let mergeRetryDelay: Span = .seconds(5)

  init(configuration: NodeConfiguration, groups: [GroupID]) {
    self.configuration = configuration
    keeping = groups.map { Keeping(group: $0) }
  }

  var lacksSpace: Bool { keeping.contains { $0.lacksSpace } }

  mutating func remove(_ group: GroupID) { keeping.removeAll { $0.group == group } }

  mutating func add(_ group: GroupID) {
    keeping.insert(Keeping(group: group), at: keeping.firstIndex { $0.group > group } ?? keeping.count)
  }

  /// No reader reaches these rows since the entry with that index.
  mutating func drop(_ dropped: [(group: GroupID, rows: RowRange, index: LogIndex)], now: Instant) {
    for (group, rows, index) in dropped {
      if let position = keeping.firstIndex(where: { $0.group == group }) {
        keeping[position].dropped.append((rows, index, now))
      }
    }
  }

  func hasRowsToRemove(in group: GroupID, droppedThrough index: LogIndex) -> Bool {
    keeping.contains { $0.group == group && $0.dropped.contains { $0.index <= index } }
  }

  /// The order of flushes: first the groups that need the oldest log segment, then the fullest overlays.
  private struct Rank: Comparable {
    var position: Int
    var isPinning: Bool
    var bytes: Int

    static func < (left: Rank, right: Rank) -> Bool {
      if left.isPinning != right.isPinning { return left.isPinning }
      return (right.bytes, left.position) < (left.bytes, right.position)
    }
  }

  /// The next step, if one is due and none is under way.
  mutating func next(_ replicas: [Replica], pins: [LogPin], now: Instant) -> (task: Task, work: () throws -> Void)? {
    guard running == nil,
      let task: Task = writeback(replicas, pins: pins, now: now) ?? compactionStep() ?? merge(replicas, now: now)
    else {
      return nil
    }
    running = task.group
    isMerging = task.job.kind == .merge
    let job: StoreJob = task.job
    return (task, { try job.run() })
  }

  private mutating func writeback(_ replicas: [Replica], pins: [LogPin], now: Instant) -> Task? {
    guard replicas.contains(where: { mayHaveStep(position(of: $0), $0.store) }) else { return nil }
    let ranks = replicas.indices.map { position in
      let replica = replicas[position]
      let isPinning = pins.contains { $0.group == replica.group && replica.store.durable.index < $0.newest }
      return Rank(position: position, isPinning: isPinning, bytes: replica.store.overlayBytes)
    }
    // Writes are refused at twice this amount. So the fullest overlay is flushed, however small it is.
    let isCrowded = ranks.reduce(0) { $0 + $1.bytes } >= configuration.overlayBytesMax / 2
    for rank in ranks.ordered() {
      let replica = replicas[rank.position]
      let position = position(of: replica)
      guard keeping[position].retryAt <= now, !replica.isSwitching else { continue }
      let isPressed = rank.isPinning || isCrowded || isSpaceTight
      if let task = task(position, replica, isPressed: isPressed, now: now) { return task }
    }
    return nil
  }

  private func compactionStep() -> Task? {
    guard let (replica, compaction) = compacting, !replica.isSwitching else { return nil }
    return compaction.nextJob(metadata: replica.storeMetadata()).map {
      Task(group: replica.group, step: .compact, job: $0)
    }
  }

  /// An idle store merges sooner: that frees space and makes reads cheaper.
  private mutating func merge(_ replicas: [Replica], now: Instant) -> Task? {
    for replica in replicas {
      let position = position(of: replica)
      guard keeping[position].mergeRetryAt <= now, !replica.isSwitching else { continue }
      let job: StoreJob? =
        isIdle(replica, now: now)
        ? replica.store.mergeWhileIdle(checksRoom: keeping[position].roomCheckAt <= now)
        : replica.store.merge(all: false)
      guard let job else { continue }
      keeping[position].roomCheckAt = now + Self.roomCheckInterval
      return Task(group: replica.group, step: .merge, job: job)
    }
    return nil
  }

  private func position(of replica: Replica) -> Int { keeping.countBefore { $0.group < replica.group } }

  private func isIdle(_ replica: Replica, now: Instant) -> Bool {
    replica.lastAppliedAt + configuration.idleFlushDelay <= now
  }

  private func mayHaveStep(_ position: Int, _ store: ShardStore) -> Bool {
    store.durable < store.applied || store.needsCheckpoint || store.needsReclaim || !keeping[position].dropped.isEmpty
  }

  private mutating func task(_ position: Int, _ replica: Replica, isPressed: Bool, now: Instant) -> Task? {
    let store = replica.store
    if store.needsCheckpoint, let job = store.checkpoint() {
      return Task(group: replica.group, step: .checkpoint, job: job)
    }
    // Behind flushes it would never get its turn under load. It ends with a flush itself.
    if keeping[position].mergeRetryAt <= now, let job = store.reclaim(metadata: replica.storeMetadata()) {
      return Task(group: replica.group, step: .merge, job: job)
    }
    if store.flushed < store.applied,
      isDue(replica, isPressed: isPressed || isRemovalLate(position, store, now: now), now: now)
    {
      if let job = store.flush(metadata: replica.storeMetadata()) {
        return Task(group: replica.group, step: .flush, job: job)
      }
    }
    if store.appendedBytes >= configuration.appendedBytesMax, let job = store.spill() {
      return Task(group: replica.group, step: .spill, job: job)
    }
    return removal(position, store)
  }

  private func isDue(_ replica: Replica, isPressed: Bool, now: Instant) -> Bool {
    let share = max(configuration.overlayBytesMax / (2 * keeping.count), configuration.storageFlushBytesMin)
    return replica.store.overlayBytes >= share || isIdle(replica, now: now) || isPressed
  }

  /// Light writes keep a store from being idle, and may not fill its overlay for hours. Dropped rows must not wait for that.
  private func isRemovalLate(_ position: Int, _ store: ShardStore, now: Instant) -> Bool {
    guard let (_, index, since) = keeping[position].dropped.first else { return false }
    return store.flushed.index < index && since + configuration.idleFlushDelay <= now
  }

  /// The drop itself has to be in the file before its rows go.
  private mutating func removal(_ position: Int, _ store: ShardStore) -> Task? {
    guard let (rows, index, _) = keeping[position].dropped.first, store.flushed.index >= index else { return nil }
    guard let job = store.deleteRange(from: rows.lower, to: rows.upper) else { return nil }
    return Task(group: keeping[position].group, step: .removeRows(rows), job: job)
  }

  enum Ending {
    case done
    /// The store is not what was written: the replica is lost.
    case damaged(String)
    /// A sync failed, so written data may be lost unnoticed. The node has to stop.
    case failed(String)
  }

  /// Records the result of a step on `store`.
  mutating func finished(_ task: Task, store: ShardStore, error: (any Error)?, now: Instant) -> Ending {
    running = nil
    isMerging = false
    let failure = error.map { error in
      guard let error = error as? StoreError else { fatalError("A store's job failed otherwise than by its store.") }
      return error
    }
    store.completed(task.job, error: failure)
    if let failure, failure.kind == .syncFailed {
      return .failed("The store of group \(task.group.rawValue) in \(configuration.dataDirectory) failed: \(failure). ")
    }
    // A lost replica's store is no longer kept.
    guard let position = keeping.firstIndex(where: { $0.group == task.group }) else { return .done }
    if task.job.kind == .flush || failure?.kind == .noSpace { keeping[position].lacksSpace = failure?.kind == .noSpace }
    if let failure {
      keeping[position].mergeRetryAt = now + Self.mergeRetryDelay
      if task.job.kind != .merge { keeping[position].retryAt = now + Self.retryDelay }
      return failure.isDamage ? .damaged("Its store is damaged: \(failure).") : .done
    }
    if case .removeRows = task.step, !task.job.hasMore { keeping[position].dropped.removeFirst() }
    return .done
  }
}
