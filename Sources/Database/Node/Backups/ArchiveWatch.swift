import Archive
import Bytes
import Catalog
import Environment
public import Messages
import Raft
import Replicas
import Shards

/// How far the archive of one table is behind, in the groups that a node leads.
public struct ArchiveLag: Equatable, Sendable {
  public var table: TableID
  /// The age of the oldest change, full copy or cut that waits for the store.
  public var ageMs: UInt64
  /// For how long this node has watched. After a start, old changes need a moment even with a good store.
  var watched: Span

  public var isStalled: Bool { ageMs > 60_000 && watched > .seconds(10) }
}

/// Measures what waits for the archive. It never asks the store, so a store that hangs shows like one that fails. Followers
/// watch too, and changes have their time in the feed, so the age of a change outlives leaders and restarts.
final class ArchiveWatch: NodeService {
  private enum Work: Hashable {
    case changes(GroupID)
    /// A first full copy, a manifest or another object that this node has to write.
    case object
    /// The next moment that can be restored.
    case cut
  }

  private struct Key: Hashable {
    var table: TableID
    var work: Work
  }

  private struct Wait {
    /// Changes whenever the work advances. For changes it is the archive's cursor.
    var mark: UInt64
    /// When the work last advanced, or nothing waited.
    var advancedAt: Instant
    let firstSeenAt: Instant
    /// All changes before this time are archived.
    var doneUpTo: Instant?
    /// A recent end of the feed. It gives the next `doneUpTo`.
    var goal: (end: UInt64, at: Instant)?
  }

  private unowned let node: Node
  private var waits: [Key: Wait] = [:]
  /// The feeds, if nothing waits in any. They are not looked at again until their mark changes.
  private var idle: (mark: ArchiveMark, waits: [Key: Wait])?
  private var lookedAt = Instant.zero

  init(_ node: Node) { self.node = node }

  func tick(now: Instant) {
    guard now.since(lookedAt) >= .seconds(1) else { return }
    let feedsMark = node.archiveMark { isCurrent($0, now: now) }
    if idle?.mark != feedsMark { wake() }
    let former = waits
    (waits, lookedAt) = ([:], now)
    func note(_ key: Key, mark: UInt64, end: UInt64?) {
      var wait = former[key] ?? Wait(mark: mark, advancedAt: now, firstSeenAt: now)
      if wait.mark != mark || end == mark { (wait.mark, wait.advancedAt) = (mark, now) }
      if let end, wait.goal == nil || end == mark { wait.goal = (end, now) }
      if let goal = wait.goal, goal.end <= mark { (wait.doneUpTo, wait.goal) = (goal.at, nil) }
      waits[key] = wait
    }
    if idle == nil, surveyFeeds(note) { idle = (feedsMark, exchange(&waits, with: [:])) }
    surveyTables(note)
  }

  private func wake() {
    for (key, var wait) in idle?.waits ?? [:] {
      (wait.advancedAt, wait.doneUpTo) = (lookedAt, lookedAt)
      waits[key] = wait
    }
    idle = nil
  }

  /// A replica that is behind does not know the end of its feeds.
  private func isCurrent(_ replica: Replica, now: Instant) -> Bool {
    replica.staleness(now: now).map { $0 < Replica.stalenessMax } == true
  }

  private var written: UInt64 { node.archiveJobs.counts.objectsWritten }

  /// True if nothing waits.
  private func surveyFeeds(_ waiting: (Key, _ mark: UInt64, _ feedEnd: UInt64?) -> Void) -> Bool {
    var isIdle = true
    for replica in node.replicas where isCurrent(replica, now: lookedAt) {
      for table in replica.shard?.archive.tables ?? [] {
        guard let shard = replica.shard, let feed = shard.feed(of: table), let progress = feed.archive else { continue }
        let lacksBase = progress.firstBase == nil && !shard.isClosed
        waiting(Key(table: table, work: .changes(replica.group)), progress.cursor, feed.archiveEnd)
        if replica.isServing, lacksBase { waiting(Key(table: table, work: .object), written, nil) }
        if lacksBase || progress.cursor < feed.end { isIdle = false }
      }
    }
    return isIdle
  }

  private func surveyTables(_ waiting: (Key, _ mark: UInt64, _ feedEnd: UInt64?) -> Void) {
    // Recovery can be switched on without a store. Its first copy then waits until somebody names one.
    if node.configuration.archive == nil, let catalog = node.catalog {
      for table in catalog.tables where catalog.wantsArchive(table) {
        waiting(Key(table: table.id, work: .object), 0, nil)
      }
    }
    for track in node.archiver.tracks {
      if track.hasRecovery, track.table.archive?.restorableSinceMs != nil {
        waiting(Key(table: track.table.id, work: .cut), track.period?.latestMs ?? 0, nil)
      }
      if track.manifest != nil || track.cutList != nil || track.ending != nil && !track.hasEnded {
        waiting(Key(table: track.table.id, work: .object), written, nil)
      }
    }
  }

  /// Ascending by table. A table may appear several times. Costs one seek for each feed that waits.
  var lags: [ArchiveLag] {
    let works = [.object, .cut] + node.replicas.filter(\.isServing).map { Work.changes($0.group) }
    let idle = idle?.waits ?? [:]
    return Set(waits.keys.map(\.table) + idle.keys.map(\.table)).ordered().flatMap { table in
      works.compactMap { work in
        let key = Key(table: table, work: work)
        return (waits[key] ?? idle[key]).map {
          ArchiveLag(
            table: table, ageMs: idle[key] == nil ? ageMs(key, $0) : 0, watched: lookedAt.since($0.firstSeenAt))
        }
      }
    }
  }

  /// The time of a record may come from a wrong clock, so what this node has seen bounds it on both sides.
  private func ageMs(_ key: Key, _ wait: Wait) -> UInt64 {
    let least = UInt64(lookedAt.since(wait.advancedAt).milliseconds)
    let most = wait.doneUpTo.map { UInt64(lookedAt.since($0).milliseconds) } ?? .max
    guard least < most, case .changes(let group) = key.work, let nowMs = node.clocks.wallTimeMs,
      let oldest = try? node.replica(group)?.shard?.records(of: key.table, after: wait.mark, countMax: 1, bytesMax: 1)
        .first,
      oldest.timeMs > 0
    else { return least }
    return max(least, min(most, nowMs - min(nowMs, oldest.timeMs)))
  }
}
