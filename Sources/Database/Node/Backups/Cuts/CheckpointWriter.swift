import Archive
import Catalog
import Environment
import Messages
import Raft

/// Stores what a restore of the whole region needs beside the tables: its users, and a ``RegionCheckpoint``. It serves one term.
final class CheckpointWriter {
  private unowned let archiver: Archiver
  private var stored: (checkpoint: RegionCheckpoint, name: String)?
  private var usersVersion: UInt64 = 0
  private var tables: [String] = []
  private var isUsed = false
  /// Somebody waits for a checkpoint that is newer than this time.
  private var wantedAfterMs: UInt64 = 0
  private var isWriting = false
  private var dueAt = Instant.zero

  private static let lookInterval = Span.milliseconds(50)

  init(_ archiver: Archiver) { self.archiver = archiver }

  func follow(_ catalog: Catalog) {
    isUsed = archiver.node.usesArchive(catalog)
    tables = isUsed ? catalog.tables.filter { $0.status != .deleting }.map(\.name) : []
  }

  /// The store may have been emptied.
  func checkUsers() { usersVersion = 0 }

  func advance(_ catalog: Catalog, atMs: UInt64, now: Instant) {
    guard isUsed, !isWriting, dueAt <= now else { return }
    dueAt = now + Self.lookInterval
    let users = catalog.sharedRecords
    if users.version != usersVersion {
      write({ try ArchivedUsers.add(users.records, to: $0, salt: $1) }, then: { self.usersVersion = users.version })
    } else if let next = dueCheckpoint(atMs: atMs) {
      let last = stored?.name
      write({ try $0.write(next, replacing: last, salt: $1) }, then: { self.stored = (next, $0) })
    }
  }

  /// Whether the store has everything from before that time. If not, the rest is stored without the usual delay.
  func complete(_ catalog: Catalog, afterMs: UInt64) -> Bool {
    guard let last = demand(afterMs: afterMs), usersVersion == catalog.sharedRecords.version else { return false }
    return catalog.tables.filter(catalog.wantsArchive).map(\.archive?.id) == last.archives
      && archiver.tracks.allSatisfy(\.hasStoredSettings) && catalog.backups.allSatisfy { $0.status == .available }
  }

  /// As ``complete(_:afterMs:)``, but only for the items of tables with recovery. A backup that is being made does not count.
  func coverWrites(_ catalog: Catalog, beforeMs: UInt64) -> Bool {
    guard let last = demand(afterMs: beforeMs) else { return false }
    let recovered = catalog.tables.filter { $0.definition.pointInTimeRecovery != nil && $0.status != .deleting }
    return recovered.filter(catalog.wantsArchive).allSatisfy { table in
      last.archives.contains { $0 == table.archive?.id }
    }
  }

  /// Returns the stored checkpoint once it is newer than that time.
  private func demand(afterMs: UInt64) -> RegionCheckpoint? {
    if afterMs > wantedAfterMs { archiver.rounds.hurry() }
    wantedAfterMs = max(wantedAfterMs, afterMs)
    for track in archiver.tracks { track.demand(.stored, afterMs: afterMs) }
    guard let last = stored?.checkpoint, last.timeMs > afterMs else { return nil }
    return last
  }

  private func dueCheckpoint(atMs: UInt64) -> RegionCheckpoint? {
    let tracks = archiver.tracks.filter(\.isRestorable)
    let timeMs = tracks.map(\.storedThroughMs).min() ?? atMs
    guard timeMs > 0, tracks.allSatisfy({ $0.hasEveryCutSinceMs <= timeMs }) else { return nil }
    let next = RegionCheckpoint(
      term: archiver.term ?? 0, timeMs: timeMs, archives: tracks.map(\.archive), tables: tables)
    guard let last = stored?.checkpoint else { return next }
    guard timeMs >= last.timeMs || last.archives.isEmpty else { return nil }
    let isAwaited = last.timeMs <= wantedAfterMs && timeMs > wantedAfterMs
    let hasNewCuts = timeMs > last.timeMs && tracks.contains { $0.storedMs > last.timeMs }
    return isAwaited || hasNewCuts || next.archives != last.archives || tables != last.tables ? next : nil
  }

  private func write<Value>(_ work: @escaping (Archive, UInt64) throws -> Value, then done: @escaping (Value) -> Void) {
    isWriting = true
    archiver.node.archiveJobs.write(work) { [self] value, now in
      isWriting = false
      if let value { done(value) } else { dueAt = now + ArchiveJobs.retryDelay }
    }
  }
}
