/// Keeps the files of appended rows near the size of their live rows (``AppendedPacking``).
extension ShardStore {
  /// Whether ``reclaim(metadata:)`` may have work.
  public var needsReclaim: Bool { isWasteful || isFlushForced || frozen?.appendedEnd.dropped.isEmpty == false }

  /// The next job that frees dead space in these files: a packing, or a flush that drops files. A checkpoint then
  /// removes them (``needsCheckpoint``). Nil if they keep little, and while the store has another job.
  ///
  /// - Parameter metadata: as for ``flush(metadata:)``.
  public func reclaim(metadata: @autoclosure () -> [UInt8]) -> StoreJob? {
    guard needsReclaim, runningJobs.isEmpty, let index = openReader.appended?.index else { return nil }
    if isFlushForced || frozen != nil { return flush(metadata: metadata()) }
    // Under load another file dies during each flush. So a packing must not wait until none is dead.
    if index.needsPacking, let packing = index.cheapestPacking(taken: droppedNumbers) { return pack(packing) }
    guard index.hasDeadFile else { return nil }
    isFlushForced = true
    return flush(metadata: metadata())
  }

  var droppedNumbers: [UInt64] { droppedFiles.map(\.file.number) }

  /// - Parameter succeeded: runs at the end of the job, on its thread.
  func pack(_ packing: AppendedPacking, succeeded: @escaping () -> Void = {}) -> StoreJob {
    precondition(runningJobs.isEmpty && frozen == nil, "A packing begins when the index knows all files.")
    isPacking = true
    let writer = openWriter
    return start(.merge) { (job: StoreJob) throws(StoreError) in
      job.packed = try writer.appended?.pack(packing)
      succeeded()
    }
  }

  /// Reads go to the new file at once. The next flush commits it together with the floors that it relies on.
  func adopt(_ packed: PackedFile) {
    changeIndex { $0.adopt(packed) }
    packedFiles.append(AppendedManifest.File(number: packed.file.number, end: packed.end))
    isFlushForced = true
  }
}
