import Environment
import Messages
import Raft
import Replicas
import Shards

/// The archive as a reader of the feeds in the shards that this node leads (TRAPS 39). It follows the orders of the
/// ``Archiver``, and writes one object at a time for all its tables in turn.
final class ArchiveWriter: NodeService {
  private struct Key: Hashable {
    var group: GroupID
    var table: TableID
  }

  private unowned let node: Node
  private var writers: [Key: TableWriter] = [:]
  /// The order in which they are asked.
  private var turns: [Key] = []
  private var nextTurn: Int = 0
  private var isWriting: Bool = false
  private var retryAt: Instant = .zero
  private var lookedAt: Instant = .zero
  /// For each group, the newest order that it has proposed.
  private var ordered: [GroupID: LogPosition] = [:]
  /// Work is likely to come up with the next entries, so the writers are looked at in every tick until then.
  private var alertUntil: Instant = .zero
  /// No writer had work when the led replicas had this mark.
  private var rest: (mark: ArchiveMark, until: Instant)?

  private static let lookInterval: Span = .milliseconds(100)
  private static let restingInterval = Span.milliseconds(500)
  /// Bases grow old without a change.
  private static let restMax = Span.seconds(600)

  init(_ node: Node) { self.node = node }

  /// Follows a probe's orders. The replica answers the probe.
  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    guard case .feature(let feature) = request.operation, let replica = node.replica(GroupID(request.shard)),
      replica.isServing
    else { return false }
    if let probe = feature as? ProbeParent { propose(probe.orders, to: replica, now: now) }
    if let probe = feature as? ProbeArchives {
      propose(probe.orders.map(\.order), to: replica, now: now)
      for (order, through) in probe.orders { want(order.table, through: through, of: replica, now: now) }
    }
    return false
  }

  /// Each probe repeats the orders, and a log that cannot commit must not fill with them.
  private func propose(_ orders: [ArchiveOrder], to replica: Replica, now: Instant) {
    if let last = ordered[replica.group], replica.awaits(last) { return }
    for order in orders where replica.shard?.archive.isNew(order) == true && replica.propose(.entry(order)) {
      ordered[replica.group] = replica.raft.last
      alertUntil = now + Self.lookInterval
    }
  }

  private func want(_ table: TableID, through: UInt64, of replica: Replica, now: Instant) {
    guard through > 0, let cursor = replica.shard?.feed(of: table)?.archive?.cursor, cursor < through else { return }
    let key = Key(group: replica.group, table: table)
    if writers[key]?.progress == nil { findWriters() }
    guard let writer = writers[key] else { return }
    writer.wantedThrough = max(writer.wantedThrough, through)
    rest = nil
    writeNext(now: now)
  }

  func tick(now: Instant) {
    guard now < alertUntil || now.since(lookedAt) >= (rest == nil ? Self.lookInterval : Self.restingInterval) else {
      return
    }
    lookedAt = now
    let mark = node.archiveMark { $0.isServing && !$0.isSwitching }
    if let rest, rest.mark == mark, now < rest.until { return }
    findWriters()
    for key: Key in turns { writers[key]?.keepLog() }
    writeNext(now: now)
    let isIdle = !isWriting && retryAt <= now && writers.values.allSatisfy(\.isIdle)
    rest = isIdle ? (mark, now + Self.restMax) : nil
  }

  private func findWriters() {
    var found: [Key: TableWriter] = [:]
    turns = []
    for replica: Replica in node.replicas where replica.isServing {
      for table: TableID in replica.shard?.archive.tables ?? [] {
        guard let progress: ArchiveProgress = replica.shard?.feed(of: table)?.archive else { continue }
        let key: Key = Key(group: replica.group, table: table)
        found[key] =
          writers[key]?.progress != nil ? writers[key] : TableWriter(node, replica, table, progress)
        turns.append(key)
      }
    }
    writers = found
  }

  private func writeNext(now: Instant) {
    guard !isWriting, retryAt <= now else { return }
    for _: Int in turns.indices {
      nextTurn = (nextTurn + 1) % turns.count
      isWriting =
        writers[turns[nextTurn]]?.write(now: now) { [unowned self] isStored, now in
          isWriting = false
          alertUntil = now + Self.lookInterval
          if !isStored { retryAt = now + ArchiveJobs.retryDelay }
          writeNext(now: now)
        } ?? false
      if isWriting { return }
    }
  }
}
