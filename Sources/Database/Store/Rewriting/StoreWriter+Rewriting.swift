internal import Environment

/// What a writer knows of the editions of its database.
struct Rewriting {
  /// As ``ShardStore/isEmptied``.
  var isEmptied = false
  var current: Rewrite?
  /// The next merge goes into the database in place, which needs less space.
  var hasFailed = false
  /// What suited the rows of the last rewrite.
  var pageBytes: Int
  /// Of the newest edition, until the loop takes it.
  var newReader: RowReader?
  /// The loop may still open views of these. They stay open, so that the loop is not the last to close a large file.
  var replaced: [StoreDatabase] = []
}

extension StoreWriter {
  private var rewrittenBytes: Int { databaseBytes + sorted.bytes }

  /// Whether a rewrite would return half of the file or more, and has the room.
  var isSparse: Bool {
    let freeBytesMin = rewriting.isEmptied ? 0 : sorted.limits.freePagesBytesMin
    return freeBytes >= max(freeBytesMin, rewrittenBytes) && sorted.limits.hasRoom(toCopy: rewrittenBytes)
  }

  /// Whether the sorted files should reach the database by a rewrite.
  var prefersRewrite: Bool {
    guard !rewriting.hasFailed, sorted.limits.hasRoom(forFiles: sorted.bytes) else { return false }
    let isCheap = databaseBytes <= max(sorted.weight, sorted.limits.rewriteDatabaseFactorMax * sorted.bytes)
    return isCheap && sorted.limits.hasRoom(toCopy: rewrittenBytes) || isSparse
  }

  /// Takes the place of any merge under way.
  func beginRewrite() throws(StoreError) {
    rewriting.current.take()?.abandon()
    try sorted.limits.requireRoom(toCopy: rewrittenBytes)
    if let output = merge.take()?.output { sorted.abandon(output) }
    rewriting.hasFailed = true
    let next = database.files.nextEdition(pageBytes: rewriting.pageBytes)
    rewriting.current = try Rewrite(of: database, with: sorted.files, into: next, configuration)
    rewriting.hasFailed = false
  }

  func abandonRewrite() {
    guard let rewrite = rewriting.current.take() else { return }
    rewrite.abandon()
    rewriting.hasFailed = true
  }

  func rewriteStep() throws(StoreError) {
    guard let rewrite = rewriting.current else { return }
    do throws(StoreError) {
      // Other stores may have counted on the same room.
      try sorted.limits.requireRoom(toCopy: min(rewrittenBytes, sorted.limits.freeDiskBytesMin) / 4)
      if try rewrite.step() { try install(rewrite) }
    } catch {
      abandonRewrite()
      throw error
    }
  }

  /// All that can fail comes before the new file is named.
  private func install(_ rewrite: Rewrite) throws(StoreError) {
    let rest = Array(sorted.files.dropFirst(rewrite.inputs.count))
    try rewrite.finish(like: database, sortedList: sorted.encode(rest))
    let size = try rewrite.target.size()
    let reader = try RowReader(rewrite.target.vfs, cacheBytes: configuration.readerCacheBytes)
    try name(rewrite.target)
    rewriting.replaced.append(exchange(&database, with: rewrite.target))
    (rewriting.current, rewriting.newReader, rewriting.pageBytes) = (nil, reader, rewrite.pages.best)
    (databaseBytes, freeBytes) = size
    sorted.committed(rest)
    hasMergedSinceCheckpoint = true
    Probes.hit(.sortedFilesAreMovedIntoTheDatabase)
  }

  private func name(_ new: StoreDatabase) throws(StoreError) {
    let (disk, directory) = (new.vfs.disk, new.vfs.directory)
    do throws(StoreError) { try new.files.write(disk, directory) } catch {
      if error.kind == .noSpace || (try? StoreFiles.read(disk, directory))?.edition == database.files.edition {
        throw error
      }
      // A start may find either edition. So both stay, and neither is written any more.
      rewriting.current = nil
      throw StoreError(.syncFailed, error.description)
    }
  }

  /// - Parameter edition: the one that the loop reads.
  func removeEditions(before edition: UInt64) throws(StoreError) {
    while let old = rewriting.replaced.first, old.files.edition < edition {
      try old.files.removeDatabase(old.vfs.disk, old.vfs.directory)
      rewriting.replaced.removeFirst()
    }
  }
}
