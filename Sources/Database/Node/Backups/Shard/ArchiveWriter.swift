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

  private static let lookInterval: Span = .milliseconds(100)

  init(_ node: Node) { self.node = node }

  /// Follows a probe's orders. The replica answers the probe.
  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    guard case .feature(let probe as ProbeArchives) = request.operation,
      let replica: Replica = node.replica(GroupID(request.shard)), replica.isServing,
      let shard: ShardMachine = replica.shard
    else { return false }
    // Each probe repeats the orders, and a log that cannot commit must not fill with them.
    let mayPropose: Bool =
      ordered[replica.group].map { $0.term != replica.raft.term || $0.index <= replica.raft.applied } ?? true
    for (order, _) in probe.orders where mayPropose && shard.archive.isNew(order) && replica.propose(.entry(order)) {
      ordered[replica.group] = replica.raft.last
      alertUntil = now + Self.lookInterval
    }
    findWriters(now: now)
    for (order, through) in probe.orders {
      guard let writer: TableWriter = writers[Key(group: replica.group, table: order.table)] else { continue }
      writer.wantedThrough = max(writer.wantedThrough, through)
    }
    writeNext(now: now)
    return false
  }

  func tick(now: Instant) {
    guard now < alertUntil || now.since(lookedAt) >= Self.lookInterval else { return }
    lookedAt = now
    findWriters(now: now)
    for key: Key in turns { writers[key]?.keepLog() }
    writeNext(now: now)
  }

  private func findWriters(now: Instant) {
    guard !turns.isEmpty || node.replicas.contains(where: { $0.shard?.archive.tables.isEmpty == false }) else { return }
    var found: [Key: TableWriter] = [:]
    turns = []
    for replica: Replica in node.replicas where replica.isServing {
      for table: TableID in replica.shard?.archive.tables ?? [] {
        guard let progress: ArchiveProgress = replica.shard?.feed(of: table)?.archive else { continue }
        let key: Key = Key(group: replica.group, table: table)
        found[key] =
          writers[key]?.progress != nil ? writers[key] : TableWriter(node, replica, table, progress, now: now)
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
