internal import Environment

extension ShardStore {
  /// What the rows take, without appended ones and free pages. A row that was overwritten or deleted counts until it is merged.
  public var dataBytes: Int {
    sortedState.files.reduce(databaseBytes + current.bytes + (frozen?.tree.bytes ?? 0)) { $0 + $1.listing.bytes }
  }

  /// The pages of the database that hold rows.
  public var databaseBytes: Int { sortedState.databaseBytes }

  /// The pages of the database that hold no rows.
  public var freePageBytes: Int { sortedState.freePageBytes }

  /// About what flushes have yet to write.
  public var unflushedBytes: Int { current.bytes + (frozen?.tree.bytes ?? 0) + appendedBytes }

  /// The pages that flushes change at most if they go into the database: one for each row, however small it is.
  public var unflushedPageBytes: Int { min((current.count + (frozen?.tree.count ?? 0)) * pageBytes, databaseBytes) }

  /// The size of the database's pages.
  public var pageBytes: Int { vfs?.seal.pageBytes ?? configuration.pageBytes }

  /// The size of all files in the store's folder. Blocks. A file that cannot be inspected does not count.
  public var fileBytes: UInt64 {
    ((try? disk.list(directory)) ?? []).reduce(0) { $0 + ((try? StoreFiles.size(disk, "\(directory)/\($1)")) ?? 0) }
  }

  /// What the caches of the writer and of idle views take at most, if they are kept.
  public var idleCacheBytesMax: Int {
    configuration.writerCacheBytes + configuration.viewConnectionsIdleMax * configuration.viewCacheBytes
  }

  /// Sets the page cache of gets.
  ///
  /// - Parameter keepsIdle: whether the writer and views keep their caches between two uses.
  public func limitCaches(toBytes bytes: Int, keepsIdle: Bool) {
    if bytes != cacheBytes { openReader.reader.connection.limitCache(toBytes: bytes) }
    if keepsIdleCaches, !keepsIdle {
      idleReaders = []
      if runningJobs.isEmpty { openWriter.database.connection.releaseCache() }
    }
    (cacheBytes, keepsIdleCaches) = (bytes, keepsIdle)
  }
}
