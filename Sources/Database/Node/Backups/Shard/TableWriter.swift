import Archive
import Environment
import Messages
import Raft
import Replicas
import Shards
import Store

/// Writes the changes and bases of one table in one led shard, for one term and one chain.
///
/// An object is read from a view, and the view is closed before the object is stored: a store that hangs pins no rows.
final class TableWriter {
  private unowned let node: Node
  private let replica: Replica
  private let table: TableID
  private let term: Term
  private let number: UInt64
  private let start: UInt64
  /// A cut waits for the changes up to here.
  var wantedThrough: UInt64 = 0
  private var draft: BaseDraft?
  /// The entry for a stored object, until the log takes it.
  private var unproposed: (any ShardEntry)?
  /// The writer's last entry. Its next step waits until that is applied.
  private var proposed: LogIndex = 0
  private var wroteChangesLast: Bool = false
  /// Since when changes wait for the next object; nil if none do.
  private var waitingSince: Instant?

  /// Changes that no cut asks for are stored after this time, so that the feed is trimmed.
  private static let lagMax: Span = .seconds(30)

  init(_ node: Node, _ replica: Replica, _ table: TableID, _ progress: ArchiveProgress) {
    self.node = node
    self.replica = replica
    self.table = table
    term = replica.raft.term
    number = progress.number
    start = progress.start
  }

  /// Nil once the writer is outdated.
  var progress: ArchiveProgress? {
    guard replica.isServing, !replica.isSwitching, replica.raft.term == term, node.replica(replica.group) === replica
    else { return nil }
    return replica.shard?.archive.progress(of: table, number: number).flatMap { $0.start == start ? $0 : nil }
  }

  private var pace: ArchivePace { node.configuration.archiving }

  /// A closed shard only stores its last changes, and at once: the cuts of its children wait for them.
  private var isClosed: Bool { replica.shard?.isClosed == true }

  /// Whether the last call of ``write(now:ended:)`` has left nothing to do.
  var isIdle: Bool { waitingSince == nil && draft == nil && unproposed == nil && replica.raft.applied >= proposed }

  /// Proposes what is due. It does not wait for the store, which may hang.
  func keepLog() {
    guard progress != nil, let feed: FeedState = replica.shard?.feed(of: table) else { return }
    if let entry: any ShardEntry = unproposed, propose(entry) { unproposed = nil }
    guard feed.archiveBacklogBytes > pace.backlogBytesMax, !isClosed, replica.raft.applied >= proposed,
      propose(ArchiveGap(table: table, number: number))
    else { return }
    Probes.hit(.archiveGetsAGap)
    node.archiveJobs.counts.gaps += 1
    node.notice(
      replica.group,
      "The archive of table \(table.rawValue) is too far behind, so its pending changes are dropped. The table can be "
        + "restored only to times after its next full copy.")
  }

  private func propose(_ entry: any ShardEntry) -> Bool {
    guard replica.propose(.entry(entry)) else { return false }
    proposed = replica.raft.last.index
    node.wantsTurn = true
    return true
  }

  /// Begins the next object; false if none is due. `ended` hears whether it was stored.
  func write(now: Instant, ended: @escaping (Bool, Instant) -> Void) -> Bool {
    guard unproposed == nil, replica.raft.applied >= proposed, let progress: ArchiveProgress = progress,
      let feed: FeedState = replica.shard?.feed(of: table)
    else { return false }
    let hasChanges: Bool = changesAreDue(feed, progress, now: now)
    if isClosed { draft = nil } else if draft == nil { beginBase(feed, progress) }
    // The two take turns, so that neither starves.
    wroteChangesLast = hasChanges && !(draft != nil && wroteChangesLast)
    if wroteChangesLast {
      writeChanges(feed, progress, ended)
    } else if let draft: BaseDraft = draft {
      writeSlice(of: draft, through: feed.archiveEnd, ended)
    }
    return hasChanges || draft != nil
  }

  private func changesAreDue(_ feed: FeedState, _ progress: ArchiveProgress, now: Instant) -> Bool {
    guard progress.cursor < feed.end else {
      waitingSince = nil
      return false
    }
    let since = waitingSince ?? now
    waitingSince = since
    return isClosed || progress.cursor < wantedThrough || feed.archiveBacklogBytes >= UInt64(pace.objectBytes)
      || now.since(since) >= Self.lagMax
  }

  /// The first base counts from the chain's start, because the feed has old images from there on.
  private func beginBase(_ feed: FeedState, _ progress: ArchiveProgress) {
    var since: UInt64 = progress.start
    if let base: ArchiveBase = progress.newestBase {
      let isOld: Bool = node.clocks.wallTimeMs ?? 0 > base.atMs + pace.baseAgeMsMax
      let isOutweighed = progress.bytesSinceBase > max(base.size.bytes, pace.renewalBytesMin)
      // The base of an ancestor also holds items that other shards may have deleted.
      guard isOld || isOutweighed, feed.archiveEnd > base.since || base.shard != replica.group.shard else { return }
      Probes.hit(.baseIsRenewed)
      since = feed.archiveEnd
    }
    draft = BaseDraft(of: progress.id, shard: replica.group.shard, since: since, attempt: node.random.next())
  }

  private func writeChanges(_ feed: FeedState, _ progress: ArchiveProgress, _ ended: @escaping (Bool, Instant) -> Void)
  {
    let (table, shard, bytesMax): (TableID, ShardID, Int) = (table, replica.group.shard, pace.objectBytes)
    copy(ended) { (view: StoreView) in
      try ChangesRead(view, of: table, feed, progress, after: progress.cursor, bytesMax: bytesMax)
    } store: { (read: ChangesRead, archive: Archive, salt: UInt64) -> ArchiveAdvance in
      try archive.write(
        read.batch, (read.advance.after, read.advance.through), of: progress.id, shard: shard, salt: salt)
      return read.advance
    } stored: { [self] (advance: ArchiveAdvance) in
      unproposed = advance
      waitingSince = nil
    }
  }

  private func writeSlice(of draft: BaseDraft, through: UInt64, _ ended: @escaping (Bool, Instant) -> Void) {
    let (table, bytesMax, atMs): (TableID, Int, UInt64) = (table, pace.objectBytes, node.clocks.wallTimeMs ?? 0)
    copy(ended) { (view: StoreView) in
      try BaseSlice(view, of: table, after: draft.lastKey, bytesMax: bytesMax)
    } store: { (slice: BaseSlice, archive: Archive, salt: UInt64) -> (BaseDraft, ArchiveBase?) in
      var next: BaseDraft = draft
      try archive.write(slice, to: &next, salt: salt)
      guard slice.byteCount < bytesMax else { return (next, nil) }
      return (next, try archive.complete(next, through: through, atMs: atMs, salt: salt))
    } stored: { [self] (written: (BaseDraft, ArchiveBase?)) in
      self.draft = written.1 == nil ? written.0 : nil
      if let base: ArchiveBase = written.1 { unproposed = ArchiveBaseDone(table: table, number: number, base: base) }
    }
  }

  /// Runs `read` and then `store` on threads, and `stored` on the node's loop.
  private func copy<Content, Written>(
    _ ended: @escaping (Bool, Instant) -> Void, read: @escaping (StoreView) throws -> Content,
    store: @escaping (Content, Archive, UInt64) throws -> Written, stored: @escaping (Written) -> Void
  ) {
    let view: Result<StoreView, any Error> = Result { try replica.store.view() }
    var content: Content?
    node.run(on: .background, storeOf: replica.group) {
      content = try read(view.get())
    } then: { [self] error, now in
      try? view.get().close()
      node.losses.lose(replica.group, ifDamagedBy: error, now: now)
      guard let content: Content = content else { return ended(false, now) }
      node.archiveJobs.write {
        try store(content, $0, $1)
      } then: { [self] (written: Written?, now: Instant) in
        if let written { stored(written) }
        keepLog()
        ended(written != nil, now)
      }
    }
  }
}
