internal import Archive
internal import Catalog
internal import Coordinator
internal import Jobs

/// Once an hour: removes expired system backups, and the objects that no period, backup or job needs any more.
struct ExpiryJob: JobKind {
  private static let intervalMs: UInt64 = 60 * 60 * 1_000

  let archive: Archive
  /// The kinds whose jobs read the archive.
  let readers: [any JobKind]

  var name: String { "expiry" }

  /// A region that has never archived anything runs no job.
  func isDue(after last: JobRecord?, in catalog: Catalog, atMs: UInt64) -> Bool {
    guard let last else { return !catalog.backups.isEmpty || catalog.tables.contains { $0.archive != nil } }
    // The time may have been set back since.
    return max(atMs, last.startedAtMs) - min(atMs, last.startedAtMs) >= Self.intervalMs
  }

  func run(_ job: CoordinatorJob) throws {
    let nowMs: UInt64 = try job.ageTimeMs()
    let before: Catalog = try job.freshCatalog()
    for backup in before.backups
    where backup.expiresAtMs ?? .max <= nowMs && !RestoreJob.reads(backup: backup.id, in: before) {
      try archive.deleteBackup(backup.id)
      _ = try job.call(.changeBackups(.forget(id: backup.id)))
    }
    let catalog: Catalog = try job.freshCatalog()
    let points: [String] = readers.flatMap { kind in
      JobRecord.all(of: kind.name, in: catalog).filter { !$0.hasEnded }.flatMap(kind.archivePoints)
    }
    _ = try archive.expire(nowMs: nowMs, catalog: catalog, keeping: points) { try job.check() }
  }
}
