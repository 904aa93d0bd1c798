/// Rows that lie in sorted files between the overlay and the database (``SortedFile``).
extension ShardStore {
  public var sortedFileCount: Int { sortedState.files.count }

  /// Whether ``merge(all:)`` has work.
  public func needsMerge(all: Bool) -> Bool {
    sortedState.isMergeDue || sortedState.isSparse || all && !sortedState.files.isEmpty
  }

  /// Whether a checkpoint would make more durable, finish a step of a merge, or remove files.
  public var needsCheckpoint: Bool { durable < flushed || sortedState.isCheckpointDue || hasFilesToRemove }

  /// The job that does one step of a merge. Nil if none is due or a step is under way.
  ///
  /// - Parameter all: move all files into the database, even if that is not due.
  public func merge(all: Bool) -> StoreJob? {
    guard needsMerge(all: all), !runningJobs.contains(.merge) else { return nil }
    let writer: StoreWriter = openWriter
    return start(.merge) { (_: StoreJob) throws(StoreError) in try writer.mergeStep(all: all) }
  }

  /// The same for a store that gets no writes. Large files go into the database, and small ones are combined.
  ///
  /// - Parameter checksRoom: gives a job for any file, because only a job learns that the disk has filled.
  public func mergeWhileIdle(checksRoom: Bool = false) -> StoreJob? {
    if sortedState.isMoveCheap || sortedState.files.isEmpty { return merge(all: true) }
    if !checksRoom, sortedState.files.combinedWhileIdle.isEmpty { return merge(all: false) }
    guard !runningJobs.contains(.merge) else { return nil }
    let writer: StoreWriter = openWriter
    return start(.merge) { (_: StoreJob) throws(StoreError) in try writer.mergeStep(all: false, isIdle: true) }
  }
}
