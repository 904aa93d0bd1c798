internal import Bytes
internal import CSQLite
internal import Environment
internal import Raft

/// What a database says of itself, committed together with the rows that it belongs to.
struct StoredPosition {
  var applied = LogPosition.zero
  /// Commits that the store has made; pages carry it as their stamp.
  var commits: UInt32 = 0

  func encode() -> [UInt8] {
    var writer = ByteWriter(capacity: 20)
    writer.u64(applied.index)
    writer.u64(applied.term)
    writer.u32(commits)
    return writer.bytes
  }

  init() {}

  init(decoding bytes: [UInt8]) throws(MalformedBytes) {
    var reader = ByteReader(bytes)
    applied = LogPosition(index: try reader.u64(), term: try reader.u64())
    commits = try reader.u32()
    try reader.finish()
  }
}

/// The one connection that commits and checkpoints. Used by the storage thread, and by the loop only while opening.
final class StoreWriter {
  private(set) var position = StoredPosition()
  private(set) var metadata: [UInt8] = []
  /// As it was committed last.
  private var manifest = AppendedManifest()
  private var format: UInt8 = StoreFormat.first
  /// What the rows of the database take, as of the last commit.
  var databaseBytes: Int = 0
  /// Its pages without rows.
  var freeBytes = 0
  private var hasFailedSync: Bool = false

  let sorted: SortedFileSet
  var merge: SortedMerge?
  /// What is to be merged before the next flush.
  var mergeWeightOwed: Int = 0
  var hasMergedSinceCheckpoint: Bool = false
  /// Each removal adds pages to the log, and no flush may follow that brings a checkpoint.
  private(set) var removalsSinceCheckpoint = 0
  static let removalsPerCheckpoint = 64

  let configuration: StoreConfiguration
  var database: StoreDatabase
  var rewriting: Rewriting
  private(set) var appended: AppendedWriter?

  private var connection: SQLiteConnection { database.connection }

  init(
    _ files: StoreFiles, disk: any Disk, directory: String, _ configuration: StoreConfiguration, create: Bool
  ) throws(StoreError) {
    self.configuration = configuration
    database = try StoreDatabase(files, disk: disk, directory: directory, configuration, create: create)
    rewriting = Rewriting(pageBytes: max(files.pageBytes, configuration.pageBytes))
    let path = files.stem(in: directory)
    let sortedPlace: SortedPlace = SortedPlace(
      disk: disk, directory: directory, path: path, identity: files.identity, cipher: configuration.cipher)
    sorted = SortedFileSet(sortedPlace, configuration.sorted)
    try load()
    guard let keys = configuration.appended else {
      guard manifest.files.isEmpty else {
        throw StoreError(.format, "the database has appended row files that the configuration does not expect")
      }
      return
    }
    let place = AppendedPlace(
      disk: disk, directory: directory, path: path, identity: files.identity, cipher: configuration.cipher)
    appended = AppendedWriter(place, keys, manifest)
  }

  /// Where appended rows lie; nil where none do. Once, when the store opens.
  func openAppended() throws(StoreError) -> (AppendedPlace, AppendedIndex)? {
    guard let appended else { return nil }
    return (appended.place, try appended.recover())
  }

  private func load() throws(StoreError) {
    let storedFormat: [UInt8] = try needed("format")
    guard let known = (StoreFormat.first...StoreFormat.newest).first(where: { storedFormat == [0, $0] }) else {
      throw StoreError(.format, "the database has an unknown format: use the release that wrote it")
    }
    format = known
    metadata = try needed("metadata")
    let stored = try needed("applied")
    let files = try database.meta("appended")
    do throws(MalformedBytes) {
      position = try StoredPosition(decoding: stored)
      if let files { manifest = try AppendedManifest(files) }
    } catch {
      throw StoreError(.damaged(page: nil), "the applied position is damaged")
    }
    let sortedList: [UInt8]? = try database.meta("sorted")
    (databaseBytes, freeBytes) = try database.size()
    guard database.vfs.opened(stamp: position.commits) else {
      throw StoreError(.damaged(page: nil), "pages are newer than the log that should complete them")
    }
    try sorted.recover(sortedList)
  }

  private func needed(_ name: String) throws(StoreError) -> [UInt8] {
    guard let value = try database.meta(name) else {
      throw StoreError(.damaged(page: nil), "the database lacks its \(name)")
    }
    return value
  }

  // MARK: Steps of the storage thread

  /// Commits the rows of one generation and what it stands for: everything or nothing. Returns where the appended rows lie
  /// that were in no file before.
  func flush(_ generation: FrozenGeneration) throws(StoreError) -> [AppendedRun] {
    let file: SortedFile? = try writeSortedFile(generation)
    let files: [SortedFile] = sorted.files + (file.map { [$0] } ?? [])
    var nextFormat: UInt8 = max(format, generation.format, file == nil ? StoreFormat.first : StoreFormat.sortedFiles)
    let mark = appended?.mark
    do throws(StoreError) {
      let runs = try spill(generation.appended)
      appended?.end(generation.appendedEnd)
      // What the commit names has to be there before it.
      try appended?.sync()
      if let appended, appended.manifest != manifest { nextFormat = max(nextFormat, StoreFormat.appendedFiles) }
      try commit(applied: generation.applied) { () throws(StoreError) in
        if file == nil { try generation.tree.forEach(database.write) } else { try list(files) }
        try writeMeta(generation.metadata)
        if nextFormat != format { try database.setMeta("format", [0, nextFormat]) }
      }
      format = nextFormat
      sorted.committed(files)
      metadata = generation.metadata
      manifest = appended?.manifest ?? manifest
      Probes.hit(.overlayIsFlushed)
      return runs
    } catch {
      if let mark { appended?.takeBack(to: mark) }
      if let file { sorted.abandon(file, after: error) }
      throw error
    }
  }

  private func writeMeta(_ metadata: [UInt8]) throws(StoreError) {
    if metadata != self.metadata { try database.setMeta("metadata", metadata) }
    guard let next = appended?.manifest, next != manifest else { return }
    try database.setMeta("appended", next.encode())
  }

  /// Makes these the sorted files of the open transaction.
  func list(_ files: [SortedFile]) throws(StoreError) {
    try database.setMeta("sorted", sorted.encode(files))
  }

  /// A failed sync is final, whichever file it was (TRAPS 3).
  func refusingAfterFailedSync(_ work: () throws(StoreError) -> Void) throws(StoreError) {
    if hasFailedSync { throw StoreError(.syncFailed, "a sync failed before") }
    do throws(StoreError) { try work() } catch {
      hasFailedSync = error.kind == .syncFailed
      if error.kind == .noSpace {
        abandonRewrite()
        // A checkpoint gives back what the failed step has added to the log.
        if sorted.limits.isDiskLow { hasMergedSinceCheckpoint = true }
      }
      throw error
    }
  }

  /// Writes appended rows to their file. They count once a flush has said so.
  func spill(_ rows: [OverlayTree]) throws(StoreError) -> [AppendedRun] { try appended?.append(rows) ?? [] }

  /// Removes files that no commit of the database names any more.
  func remove(_ files: [AppendedFile]) throws(StoreError) { try appended?.remove(files) }

  /// Commits rows of a snapshot: everything or nothing. The position stays where it is until all are in.
  func insert(_ chunk: SnapshotChunk) throws(StoreError) {
    var appendedRows = OverlayTree()
    try commit { () throws(StoreError) in
      try chunk.forEachRow { (key, value) throws(StoreError) in
        if appended?.keys.hold(key) == true { appendedRows.put(key, value) } else { try database.write(key, value) }
      }
    }
    _ = try spill([appendedRows])
  }

  /// Syncs what was committed and moves it from the log into the database. Returns the position that is safe then.
  ///
  /// Readers may keep pages or the whole log where they are; the synced log holds those, so that the position is safe
  /// nonetheless, and the next checkpoint moves them. `restart`: leave a log that starts over; else an empty file.
  func checkpoint(restart: Bool = true) throws(StoreError) -> (position: LogPosition, isComplete: Bool) {
    try connection.refuseAfterFailedSync()
    try connection.sync(.log)
    // Their space may be needed for what follows. At a start, a sync alone does not prove a commit durable (TRAPS 3).
    if hasMergedSinceCheckpoint { try sorted.removeUnlisted() }
    var frames: Int32 = 0
    var moved: Int32 = 0
    let mode = restart && !sorted.limits.isDiskLow ? SQLITE_CHECKPOINT_RESTART : SQLITE_CHECKPOINT_TRUNCATE
    let code = sqlite3_wal_checkpoint_v2(connection.handle, "main", mode, &frames, &moved)
    guard code == SQLITE_OK || code == SQLITE_BUSY else { throw connection.error(code, "checkpoint") }
    Probes.hit(.storeIsCheckpointed)
    hasMergedSinceCheckpoint = false
    removalsSinceCheckpoint = 0
    try sorted.removeUnlisted()
    return (position.applied, code == SQLITE_OK && moved == frames)
  }

  /// What a process before this one wrote may still be in the machine's cache only.
  func syncDatabase() throws(StoreError) { try connection.sync(.database) }

  /// Removes at most `limit` rows; true where none are left.
  func deleteRange(from: [UInt8], to: [UInt8], limit: Int) throws(StoreError) -> Bool {
    let limit: Int = min(limit, sorted.limits.removedRowsMax(pageBytes: database.files.pageBytes))
    var deleted = 0
    try commit { () throws(StoreError) in deleted = try database.deleteRange(from: from, to: to, limit: limit) }
    removalsSinceCheckpoint += 1
    // Without checkpoints, the log would grow as large as the database.
    if rewriting.isEmptied, deleted == limit { hasMergedSinceCheckpoint = true }
    if sorted.limits.isDiskLow { hasMergedSinceCheckpoint = true }
    guard deleted < limit else { return false }
    let mayBeInRewrite = rewriting.current.map { compareBytes(from, $0.next) < 0 } ?? false
    // Rows of the range in sorted files go through the database. They come last, because they need the pages freed above.
    if !mayBeInRewrite, try LayeredRows(sorted.files, from: from, to: to).isAtEnd { return true }
    try mergeStep(all: true)
    return false
  }

  /// - Parameter applied: nil if the position stays.
  func commit(applied: LogPosition? = nil, _ body: () throws(StoreError) -> Void) throws(StoreError) {
    try connection.refuseAfterFailedSync()
    var next = position
    next.applied = applied ?? position.applied
    next.commits += 1
    let size: (used: Int, free: Int)
    do throws(StoreError) {
      try connection.execute("BEGIN IMMEDIATE")
      #if GANTRY_PLANTS
        if Plants.planted == .appliedIndexOutsideTransaction {
          try database.setMeta("applied", next.encode())
          try connection.execute("COMMIT; BEGIN IMMEDIATE")
        }
      #endif
      try body()
      try database.setMeta("applied", next.encode())
      size = try database.size()
      try connection.execute("COMMIT")
    } catch {
      // SQLite may have rolled back by itself; where it cannot, the transaction ends with the connection.
      if connection.isInTransaction { try? connection.execute("ROLLBACK") }
      throw error
    }
    position = next
    (databaseBytes, freeBytes) = size
    database.vfs.committed(stamp: next.commits)
  }
}
