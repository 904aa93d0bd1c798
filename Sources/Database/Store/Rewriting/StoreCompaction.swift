/// Takes every row out of a store's files that was deleted or overwritten before the first job. The store serves meanwhile.
///
/// It belongs to the store's loop, and to its job while one runs. A job that failed is given again.
public final class StoreCompaction {
  private enum Stage {
    case new
    case packing(belowFile: UInt64)
    case rewriting(edition: UInt64)
    case blanking(afterFile: UInt64, through: UInt64)
    case removing(throughFile: UInt64)
    case done
  }

  public let store: ShardStore
  private var stage = Stage.new

  public init(of store: ShardStore) { self.store = store }

  public var isDone: Bool { if store.runningJobs.isEmpty, case .done = stage { true } else { false } }

  /// Nil at the end, while the store has another job, and while a view reads a file that has to go.
  ///
  /// - Parameter metadata: as for ``ShardStore/flush(metadata:)``.
  public func nextJob(metadata: @autoclosure () -> [UInt8]) -> StoreJob? {
    guard store.runningJobs.isEmpty else { return nil }
    if case .new = stage { (store.isFlushForced, stage) = (true, .packing(belowFile: .max)) }
    if store.isFlushForced || store.frozen != nil { return store.flush(metadata: metadata()) }
    if case .done = stage { return nil }
    if store.needsCheckpoint { return store.checkpoint() }
    if case .removing(let last) = stage, store.droppedFiles.contains(where: { $0.file.number <= last }) {
      store.isLogDirty = true
      return store.droppedFiles.indices.contains(where: store.isRemovable) ? store.checkpoint() : nil
    }
    if let job = packingJob() { return job }
    let writer = store.openWriter
    return store.start(.merge) { [self] (job: StoreJob) throws(StoreError) in try step(writer, job) }
  }

  /// Goes from the newest file to the oldest, so that new writes cannot keep it going.
  private func packingJob() -> StoreJob? {
    guard case .packing(let below) = stage,
      let packing = store.openReader.appended?.index.nextPacking(below: below, taken: store.droppedNumbers)
    else { return nil }
    return store.pack(packing) { [self] in stage = .packing(belowFile: packing.inputs.lowerBound) }
  }

  private func step(_ writer: StoreWriter, _ job: StoreJob) throws(StoreError) {
    switch stage {
    case .new, .done: break
    case .packing:
      try writer.beginRewrite()
      stage = .rewriting(edition: writer.database.files.edition + 1)
    case .rewriting(let edition):
      let files = writer.database.files
      // Only the first pass learns which page size suits the rows.
      if files.edition < edition || files.edition == edition && files.pageBytes < writer.rewriting.pageBytes {
        return try writer.rewriting.current == nil ? writer.beginRewrite() : writer.mergeStep(all: false)
      }
      stage = .blanking(afterFile: 0, through: (writer.appended?.manifest.nextFile ?? 1) - 1)
    case .blanking(let after, let last):
      let next = writer.appended?.manifest.files.first { $0.number > after && $0.number <= last }
      if let next { job.blanked = try writer.appended?.blankGoneRows(of: next) }
      stage = next.map { .blanking(afterFile: $0.number, through: last) } ?? .removing(throughFile: last)
    case .removing:
      try StoreFiles.proveName(writer.database.vfs.disk, writer.database.vfs.directory)
      stage = .done
    }
  }
}
