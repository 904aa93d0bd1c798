import Archive
public import Environment
import Messages
import Replicas
import Shards

/// What a node has done for archives since its start, and what waits.
public struct ArchiveCounts: Equatable, Sendable {
  public var objectsWritten: UInt64 = 0
  public var writeFailures: UInt64 = 0
  /// Rounds that asked every shard about every archived table.
  public var probes: UInt64 = 0
  public var cuts: UInt64 = 0
  public var voidCuts: UInt64 = 0
  public var gaps: UInt64 = 0
  /// For how long led shards have held back writes, summed over the shards.
  public var paused: Span = .zero
  /// Changes in led shards that the store does not have yet.
  public var backlogBytes: UInt64 = 0
}

/// Writes objects on a thread, counts them, and tells the operator of failures.
final class ArchiveJobs {
  private unowned let node: Node
  private let archive: Archive?
  var counts: ArchiveCounts = ArchiveCounts()
  private var noticedAt: Instant?
  private var isFailing: Bool = false
  /// The failures since the last stored object.
  private var failures: (count: Int, lastAt: Instant) = (0, .zero)

  static let noStore: String =
    "The nodes have no place for backups. Set 'archive' in the settings of every node and coordinator."
  /// The wait after a write has failed.
  static let retryDelay: Span = .milliseconds(500)
  private static let noticeInterval: Span = .seconds(60)
  /// A node that has not repeated a failed write for so long has nothing to write any more.
  private static let failureMemory: Span = .seconds(30)

  init(_ node: Node) {
    self.node = node
    archive = node.configuration.archive.map { Archive($0) }
  }

  var hasStore: Bool { archive != nil }

  /// A single failure does not count: the next attempt may succeed.
  func keepsFailing(now: Instant) -> Bool { failures.count > 1 && now.since(failures.lastAt) < Self.failureMemory }

  /// - Parameter ended: gets what `work` returned; nil if it failed.
  func write<Value>(
    _ work: @escaping (Archive, _ salt: UInt64) throws -> Value, then ended: @escaping (Value?, Instant) -> Void
  ) {
    let (archive, salt): (Archive?, UInt64) = (archive, node.random.next())
    var value: Value?
    node.run(on: .archive) {
      guard let archive else { throw ArchiveError(.refused, Self.noStore) }
      value = try work(archive, salt)
    } then: { [unowned self] error, now in
      if let error { failed(error, now: now) } else { succeeded() }
      ended(value, now)
    }
  }

  /// - Parameter ended: gets nil if the archive has no cut or cannot be read.
  func read(_ id: ArchiveID, then ended: @escaping (ArchivedTable?) -> Void) {
    let archive: Archive? = archive
    var table: ArchivedTable?
    node.run(on: .archive) {
      table = try archive?.table(id)
    } then: { _, _ in
      ended(table)
    }
  }

  /// Only the store's own "not found" makes a base missing.
  ///
  /// - Parameter isAwaited: a backup waits, so the operator hears of a failure.
  func look(for bases: [ArchiveBase], isAwaited: Bool, then ended: @escaping (BaseWatch.Finding, Instant) -> Void) {
    let store: (any ObjectStore)? = node.configuration.archive
    var finding: BaseWatch.Finding = .unknown
    node.run(on: .archive) {
      guard let store else { throw ArchiveError(.refused, Self.noStore) }
      for base: ArchiveBase in bases {
        do throws(ObjectStoreError) { _ = try store.get(base.name) } catch {
          guard error.kind == .notFound else { throw error }
          finding = .missing(base)
          return
        }
      }
      finding = .present
    } then: { [unowned self] error, now in
      if let error, isAwaited { failed(error, now: now) }
      ended(finding, now)
    }
  }

  private func succeeded() {
    counts.objectsWritten += 1
    failures.count = 0
    if isFailing { node.notice(nil, "The archive can be written again.") }
    isFailing = false
  }

  private func failed(_ error: any Error, now: Instant) {
    counts.writeFailures += 1
    failures = (failures.count + 1, now)
    guard noticedAt.map({ now.since($0) >= Self.noticeInterval }) ?? true else { return }
    (noticedAt, isFailing) = (now, true)
    node.notice(nil, "The archive cannot be written, so backups and drops of archived tables wait: \(error)")
  }
}

extension Node {
  public var archiveCounts: ArchiveCounts {
    var counts: ArchiveCounts = archiveJobs.counts
    for replica: Replica in replicas where replica.isServing {
      for table: TableID in replica.shard?.archive.tables ?? [] {
        counts.backlogBytes += replica.shard?.feed(of: table)?.archiveBacklogBytes ?? 0
      }
    }
    return counts
  }
}

extension FeedState {
  var archiveBacklogBytes: UInt64 { archive.map { endBytes - min($0.cursorBytes, endBytes) } ?? 0 }
}
