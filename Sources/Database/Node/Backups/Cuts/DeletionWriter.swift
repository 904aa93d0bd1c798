import Archive
import Catalog
import Environment

/// Stores when a table was deleted that has only backups, so that a restore of the region leaves it out.
///
/// A checkpoint cannot prove that: one of an unfinished restore lacks tables too. If the leader changes before the write, nothing
/// tells of the deletion, and the table returns.
final class DeletionWriter {
  private unowned let node: Node
  /// The end of an archive tells of a table with recovery. A table that is being filled goes if its restore fails.
  private var watched: [String] = []
  private var due: [(table: String, atMs: UInt64)] = []
  private var isWriting = false
  private var retryAt = Instant.zero

  init(_ node: Node) { self.node = node }

  /// Another leader may change the tables from now on.
  func forgetTables() { watched = [] }

  func follow(_ catalog: Catalog, atMs: UInt64) {
    guard node.archiveJobs.hasStore, !catalog.backups.isEmpty else { return forgetTables() }
    let living = catalog.tables.filter { $0.status != .deleting }
    let names = Set(living.map(\.name))
    for name in watched where !names.contains(name) && catalog.backups.contains(where: { $0.table.name == name }) {
      due.removeAll { $0.table == name }
      due.append((name, atMs))
    }
    watched = living.filter { $0.fill == nil && $0.definition.pointInTimeRecovery == nil }.map(\.name)
  }

  func advance(now: Instant) {
    guard !isWriting, retryAt <= now, let (table, atMs) = due.first else { return }
    isWriting = true
    node.archiveJobs.write {
      try $0.noteDeletion(of: table, atMs: atMs, salt: $1)
    } then: { [self] (done: Void?, now: Instant) in
      isWriting = false
      if done == nil { retryAt = now + ArchiveJobs.retryDelay } else { due.removeAll { $0 == (table, atMs) } }
    }
  }
}
