import Environment
import Journal
import Messages
import Raft
import Replicas
import Store

/// Takes deleted data out of the node's files when an operator asks: one store after the other, and then the journal.
///
/// Nothing of it is stored. After a restart the operator asks again.
final class CompactionService: NodeService {
  /// A replica has applied all that the operator meant.
  private struct Reached {
    weak var store: ShardStore?
    var index: LogIndex
    var time: Instant
    var isCompacted = false
  }

  private unowned let node: Node
  private(set) var progress: CompactionProgress?
  private var begun: (replica: Replica, compaction: StoreCompaction)?
  private var wanted: [GroupID: LogIndex] = [:]
  private var reached: [GroupID: Reached] = [:]
  private var progressedAt = Instant.zero

  private static let patience = Span.seconds(90)
  private static let followerPatience = Span.seconds(3)

  init(_ node: Node) { self.node = node }

  /// Nil also once a snapshot or a loss has taken the store away.
  var current: (replica: Replica, compaction: StoreCompaction)? {
    begun.flatMap { node.replica($0.replica.group)?.store === $0.compaction.store ? $0 : nil }
  }

  /// Takes the place of a compaction under way.
  func begin(id: String, through wanted: [GroupID: LogIndex], now: Instant) {
    end(.done)
    progress = CompactionProgress(id: id, replicas: node.replicas.count)
    (self.wanted, progressedAt) = (wanted, now)
  }

  /// Whether the journal has waited so long for lagging followers that they get snapshots instead.
  var dropsNeededEntries: Bool { node.time.since(progressedAt) >= Self.followerPatience }

  func tick(now: Instant) {
    guard let phase = progress?.phase, phase == .stores || phase == .journal else { return }
    let obstacle = phase == .stores ? compactStores(now: now) : purgeJournal()
    if progress?.phase == phase { progress?.reason = obstacle }
    if now.since(progressedAt) >= Self.patience { end(.failed, obstacle ?? "its files stayed in use for too long") }
  }

  /// A job of the storage lane has ended.
  func stepped(_ task: StorageKeeper.Task, error: (any Error)?, now: Instant) {
    guard progress?.phase == .stores else { return }
    if let error, task.group == current?.replica.group { return end(.failed, "\(name(task.group)): \(error)") }
    switch task.step {
    case .compact, .removeRows: if error == nil { progressedAt = now }
    case .flush, .checkpoint, .spill, .merge: break
    }
  }

  /// Returns what it waits for.
  private func compactStores(now: Instant) -> String? {
    if let (replica, compaction) = current {
      guard compaction.isDone else { return nil }
      reached[replica.group]?.isCompacted = true
      progress?.bytesAfter += compaction.store.fileBytes
    }
    begun = nil
    for replica in node.replicas { noteIfReached(replica, now: now) }
    let left = node.replicas.filter { reached[$0.group]?.isCompacted != true }
    progress?.replicas = node.replicas.count
    progress?.replicasDone = node.replicas.count - left.count
    if let replica = left.first(where: { obstacle($0, now: now) == nil }) {
      begun = (replica, StoreCompaction(of: replica.store))
      progress?.bytesBefore += replica.store.fileBytes
    } else if let replica = left.first {
      return obstacle(replica, now: now).map { "\(name(replica.group)) \($0)" }
    } else if let lost = node.losses.lost.first {
      return "\(name(lost.group)) is being repaired or moved"
    } else {
      node.journal.beginPurge()
      progress?.phase = .journal
    }
    progressedAt = now
    return nil
  }

  /// After a restart of all nodes, only an entry of the new term shows what is committed.
  private func noteIfReached(_ replica: Replica, now: Instant) {
    let (store, applied) = (replica.store, replica.store.applied)
    guard reached[replica.group]?.store !== store else { return }
    let isReached =
      applied.index >= max(wanted[replica.group] ?? 0, 1) && applied.term == replica.raft.term && replica.leader != nil
    reached[replica.group] = isReached ? Reached(store: store, index: applied.index, time: now) : nil
  }

  private func obstacle(_ replica: Replica, now: Instant) -> String? {
    guard let reached = reached[replica.group], !replica.isSwitching else { return "has not caught up with a leader" }
    guard replica.forgetAnsweredItems(knownAt: reached.time, now: now) else {
      return "remembers the items that writes returned, for \(OperationStamp.windowMs / 1_000) s"
    }
    return node.storage.hasRowsToRemove(in: replica.group, droppedThrough: reached.index) ? "removes dropped rows" : nil
  }

  private func purgeJournal() -> String? {
    if !node.journal.isPurging {
      end(.done)
    } else if node.journal.isNoSpace {
      end(.failed, "its disk has no space for new log segments")
    }
    return node.journal.oldestPinned?.holders.first.map { "\(name($0.group)) still needs its log" }
  }

  private func end(_ phase: CompactionProgress.Phase, _ reason: String? = nil) {
    progress?.phase = phase
    progress?.reason = reason
    (begun, reached) = (nil, [:])
    node.journal.endPurge()
  }

  private func name(_ group: GroupID) -> String { group == .metadata ? "the catalog" : "shard \(group.rawValue)" }
}
