public import Environment
import Journal
import Messages
import Raft
import Replicas
import Shards
import Store

/// Flushes the replicas' stores, and drops log entries that nobody needs any more.
final class StorageService: NodeService {
  unowned let node: Node
  private var keeper: StorageKeeper
  /// When the last step of a merge ended; nil before the first.
  private var mergedAt: Instant?

  init(_ node: Node) {
    self.node = node
    keeper = StorageKeeper(configuration: node.configuration, groups: node.replicas.map(\.group))
  }

  func joined(_ replica: Replica) { keeper.add(replica.group) }

  func left(_ replica: Replica, now: Instant) { keeper.remove(replica.group) }

  /// No reader reaches these rows since the entry with that index.
  func drop(_ dropped: [(group: GroupID, rows: RowRange, index: LogIndex)]) { keeper.drop(dropped, now: node.time) }

  func follow(_ output: ReplicaOutput, now: Instant) { drop(output.dropped) }

  /// Whether a store cannot be flushed because the disk is full.
  var lacksSpace: Bool { keeper.lacksSpace }

  /// Whether a step on that group's store is under way.
  func isBusy(with group: GroupID) -> Bool { keeper.running == group }

  /// A merge takes many steps, with short gaps between them.
  func isMerging(now: Instant) -> Bool { keeper.isMerging || mergedAt.map { now.since($0) < Self.busySpan } == true }

  func hasRowsToRemove(in group: GroupID, droppedThrough index: LogIndex) -> Bool {
    keeper.hasRowsToRemove(in: group, droppedThrough: index)
  }

  func tick(now: Instant) {
    node.losses.dropPinnedLogs()
    let pins = boundLog()
    keeper.isSpaceTight = node.space.isTight
    keeper.compacting = node.compaction.current
    keeper.compacting?.replica.keepActive()
    for replica in node.active { replica.store.isEmptied = replica.shard?.stage == .emptied }
    guard let (task, work) = keeper.next(node.active, pins: pins, now: now) else { return }
    node.run(on: .storage, storeOf: task.group, work) { [unowned self] error, now in ended(task, error, now: now) }
  }

  fileprivate func bytesPerSecond(now: Instant) -> Int? {
    guard !isWaitedFor(now: now), node.active.contains(where: { now.since($0.lastAppliedAt) < Self.busySpan }) else {
      return nil
    }
    return StoragePace.bytesPerSecond(
      overlayBytes: node.overlayBytes, logBytes: node.journal.bytesPinned, node.configuration)
  }

  /// Whether other work needs these lanes, or the room that they make.
  private func isWaitedFor(now: Instant) -> Bool {
    node.journal.isShortOfSpares || node.isDiskFull || node.identity.isWriting || !node.losses.lost.isEmpty
      || node.isFetchingSnapshot || now < node.snapshots.roomWantedUntil || node.space.isTight
  }

  /// After so long without a write, nobody is expected to wait for the disk.
  private static let busySpan: Span = .milliseconds(100)

  private func ended(_ task: StorageKeeper.Task, _ error: (any Error)?, now: Instant) {
    guard let store = node.replica(task.group)?.store ?? node.losses.store(of: task.group) else {
      fatalError("A store went while work on it was under way.")
    }
    if keeper.isMerging { mergedAt = now }
    // The next step may be due now.
    node.replica(task.group)?.keepActive()
    node.compaction.stepped(task, error: error, now: now)
    switch keeper.finished(task, store: store, error: error, now: now) {
    case .done:
      // Test suites drop more tables in a second than there are ticks.
      if case .removeRows = task.step, error == nil, !task.job.hasMore { tick(now: now) }
    case .damaged(let reason): node.losses.lose(task.group, reason, now: now)
    case .failed(let reason): node.fail(reason)
    }
  }
}

extension Node {
  /// How fast the lanes `storage` and `preparation` should write (``StoragePace``). Nil: as fast as they can.
  public func storageBytesPerSecond(now: Instant) -> Int? { storage.bytesPerSecond(now: now) }
}
