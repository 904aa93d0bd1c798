internal import Bytes
internal import Environment

/// A merge of sorted files that is under way. Readers notice nothing of it: its inputs stay listed until it is complete.
struct SortedMerge {
  /// Neighbours in the list, oldest first.
  let inputs: [SortedFile]
  /// Nil if the rows go into the database. The inputs are then the oldest files.
  let output: SortedFileWriter?
  /// The least key that is not merged yet.
  var next: [UInt8] = []
}

/// What the loop learns of the database and its sorted files when a job ends.
struct SortedState {
  /// Oldest first.
  var files: [SortedFile] = []
  var isMergeDue: Bool = false
  /// Whether the files are so large beside the database that an idle store moves them into it.
  var isMoveCheap: Bool = false
  /// Pages or unlisted files wait for a checkpoint.
  var isCheckpointDue: Bool = false
  var isSparse = false
  var databaseBytes = 0
  var freePageBytes = 0
  var edition: UInt64 = 0
}

extension [SortedFile] {
  /// The files that an idle store combines; empty if none. A small flush does not have a large file written again.
  var combinedWhileIdle: ArraySlice<SortedFile> {
    guard count > 1 else { return [] }
    let files: ArraySlice<SortedFile> = newest(atLeast: 1, factor: 8)
    return files.count > 1 ? files : []
  }

  /// An older file takes part if it is at most `factor` times as large as all newer ones together.
  fileprivate func newest(atLeast least: Int, factor: Int) -> ArraySlice<SortedFile> {
    var first: Int = count - least
    while first > 0, self[first - 1].listing.bytes <= factor * self[first...].reduce(0, { $0 + $1.listing.bytes }) {
      first -= 1
    }
    return self[first...]
  }
}

extension StoreWriter {
  /// A flush first does so many times its own weight of merging, unless other steps have. Each row is merged twice at most on
  /// its usual way, so the files cannot pile up.
  private static let mergeWeightPerFlushedWeight: Int = 3
  /// The node's other stores wait for a flush, so it owes no more steps than these.
  private static let stepsOwedMax: Int = 48

  var sortedState: SortedState {
    SortedState(
      files: sorted.files, isMergeDue: isMergeDue,
      isMoveCheap: sorted.weight * sorted.limits.idleDatabaseFactorMax >= databaseBytes,
      isCheckpointDue: hasMergedSinceCheckpoint || !rewriting.replaced.isEmpty
        || removalsSinceCheckpoint >= Self.removalsPerCheckpoint,
      isSparse: isSparse,
      databaseBytes: databaseBytes, freePageBytes: freeBytes, edition: database.files.edition)
  }

  private var isMergeDue: Bool {
    merge != nil || rewriting.current != nil || mustMoveIntoDatabase || sorted.files.count >= sorted.limits.filesMax
  }

  private var mustMoveIntoDatabase: Bool {
    guard !sorted.files.isEmpty else { return false }
    return sorted.limits.outgrow(bytes: sorted.bytes, weight: sorted.weight, databaseBytes: databaseBytes)
      || !sorted.limits.hasRoom(forFiles: sorted.bytes)
  }

  // MARK: Flushes

  /// Writes a generation's rows to a new file, which the caller lists. Nil if they go into the database instead.
  func writeSortedFile(_ generation: FrozenGeneration) throws(StoreError) -> SortedFile? {
    let tree: OverlayTree = generation.tree
    guard !tree.isEmpty else { return nil }
    try catchUp()
    let weight: Int = sorted.limits.weight(bytes: tree.bytes, tombstones: tree.tombstones)
    let isWorthAFile: Bool =
      tree.bytes >= sorted.limits.flushBytesMin && sorted.limits.hasRoom(forFiles: tree.bytes)
      && !sorted.limits.outgrow(bytes: tree.bytes, weight: weight, databaseBytes: databaseBytes)
    // Rows in the database would be hidden by older ones in a file, or be missed by a rewrite.
    let needsAFile = !sorted.files.isEmpty || rewriting.current != nil
    guard needsAFile || isWorthAFile else { return nil }
    let writer: SortedFileWriter = try sorted.begin(rows: tree.count)
    do throws(StoreError) {
      try tree.forEach(writer.add)
      let file: SortedFile = try writer.finish()
      let owed: Int = min(weight * Self.mergeWeightPerFlushedWeight, Self.stepsOwedMax * sorted.limits.stepBytes)
      if isMergeDue { mergeWeightOwed = owed }
      Probes.hit(.sortedFileIsWritten)
      return file
    } catch {
      sorted.abandon(writer)
      throw error
    }
  }

  /// A flush frees the node's log, so it is tried even if a merge finds no space.
  private func catchUp() throws(StoreError) {
    do throws(StoreError) {
      while mergeWeightOwed > 0, isMergeDue {
        try mergeStep(all: false)
        if hasMergedSinceCheckpoint { _ = try checkpoint() }
      }
    } catch {
      guard error.kind == .noSpace else { throw error }
    }
    mergeWeightOwed = 0
  }

  // MARK: Merges

  /// Goes on with the merge under way, or begins one.
  ///
  /// - Parameters:
  ///   - all: a new merge moves all files into the database, however small they are.
  ///   - isIdle: a new merge combines files before there are too many.
  func mergeStep(all: Bool, isIdle: Bool = false) throws(StoreError) {
    if merge == nil, rewriting.current == nil { try beginMove(all: all) }
    if merge == nil { merge = try nextCombination(isIdle: isIdle) }
    try continueMerge()
    try rewriteStep()
    mergeWeightOwed = max(mergeWeightOwed - sorted.limits.stepBytes, 0)
  }

  private func beginMove(all: Bool) throws(StoreError) {
    let isDue = all && !sorted.files.isEmpty || mustMoveIntoDatabase
    if isDue ? prefersRewrite : isSparse { return try beginRewrite() }
    guard isDue else { return }
    merge = SortedMerge(inputs: sorted.files, output: nil)
    rewriting.hasFailed = false
  }

  private func continueMerge() throws(StoreError) {
    guard var step: SortedMerge = merge else { return }
    if let output = step.output {
      // A step that fails leaves the output in an unknown state.
      merge = nil
      merge = try combine(&step, into: output) ? nil : step
    } else {
      merge = try moveIntoDatabase(&step) ? nil : step
    }
  }

  /// Files that came during a rewrite are combined beside it.
  private func nextCombination(isIdle: Bool) throws(StoreError) -> SortedMerge? {
    let files = Array(sorted.files.dropFirst(rewriting.current?.inputs.count ?? 0))
    var inputs: ArraySlice<SortedFile> = isIdle ? files.combinedWhileIdle : []
    if inputs.isEmpty, files.count >= max(sorted.limits.filesMax, 2) { inputs = files.newest(atLeast: 2, factor: 1) }
    guard !inputs.isEmpty else { return nil }
    return SortedMerge(inputs: Array(inputs), output: try sorted.begin(rows: inputs.reduce(0) { $0 + $1.listing.rows }))
  }

  /// Returns whether the merge is complete.
  private func moveIntoDatabase(_ merge: inout SortedMerge) throws(StoreError) -> Bool {
    let rest: [SortedFile] = Array(sorted.files.dropFirst(merge.inputs.count))
    var isComplete: Bool = false
    try commit { () throws(StoreError) in
      isComplete = try copyStep(&merge, to: database.write)
      if isComplete { try list(rest) }
    }
    hasMergedSinceCheckpoint = true
    guard isComplete else { return false }
    sorted.committed(rest)
    Probes.hit(.sortedFilesAreMovedIntoTheDatabase)
    return true
  }

  /// Returns whether the merge is complete.
  private func combine(_ merge: inout SortedMerge, into output: SortedFileWriter) throws(StoreError) -> Bool {
    let file: SortedFile
    do throws(StoreError) {
      guard try copyStep(&merge, to: output.add) else { return false }
      file = try output.finish()
    } catch {
      sorted.abandon(output)
      throw error
    }
    var next: [SortedFile] = sorted.files
    guard let first = next.firstIndex(where: { $0 === merge.inputs[0] }) else {
      fatalError("The inputs of a merge are no longer listed.")
    }
    next.replaceSubrange(first..<first + merge.inputs.count, with: [file])
    do throws(StoreError) { try commit { () throws(StoreError) in try list(next) } } catch {
      sorted.abandon(file, after: error)
      throw error
    }
    hasMergedSinceCheckpoint = true
    sorted.committed(next)
    Probes.hit(.sortedFilesAreCombined)
    return true
  }

  /// Returns whether no row is left.
  private func copyStep(_ merge: inout SortedMerge, to add: RowConsumer) throws(StoreError) -> Bool {
    var rows: LayeredRows = try LayeredRows(merge.inputs, from: merge.next, showsTombstones: true)
    var bytes: Int = 0
    while !rows.isAtEnd {
      guard bytes < sorted.limits.stepBytes else {
        merge.next = [UInt8](copying: rows.key)
        return false
      }
      try add(rows.key, rows.value)
      bytes += rows.key.count + (rows.value?.count ?? 0) + OverlayTree.entryBytes
      try rows.advance()
    }
    return true
  }
}
