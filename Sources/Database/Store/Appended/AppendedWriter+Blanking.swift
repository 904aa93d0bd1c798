internal import Bytes
internal import Environment

extension AppendedWriter {
  /// No manifest names it, so a start removes it.
  private static let temporaryFile: UInt64 = 0

  /// Replaces a file by a copy in which the values of rows that are gone are zeros. Every block keeps its place, so the
  /// manifest fits both. Nil if there is nothing to blank. The manifest's floors must be durable.
  func blankGoneRows(of named: AppendedManifest.File) throws(StoreError) -> AppendedFile? {
    guard let old = try place.open(named.number) else { throw place.damaged(named.number, "it is missing") }
    let (runs, path) = (try runs(of: old, end: named.end), place.path(of: named.number))
    // A crash may have left rows behind the end.
    let hasRest = try StoreFiles.size(place.disk, path) > named.end
    guard hasRest || runs.contains(where: { compareBytes($0.first, floor(of: $0)) < 0 }) else { return nil }
    defer { try? place.remove(Self.temporaryFile) }
    let new = AppendedFile(number: named.number, try copy(runs))
    // After an error nobody knows which file has the name.
    try StoreError.sync("could not replace \(path)") { () throws(DiskError) in
      try place.disk.rename(place.path(of: Self.temporaryFile), to: path)
      try place.disk.syncDirectory(place.directory)
    }
    if last?.number == new.number { last = new }
    return new
  }

  private func floor(of run: AppendedRun) -> [UInt8] {
    manifest.floors.first { run.first.starts(with: $0.strand) }?.floor ?? []
  }

  private func copy(_ runs: [AppendedRun]) throws(StoreError) -> any File {
    let (path, reader) = (place.path(of: Self.temporaryFile), AppendedReader(place))
    let what = "could not write \(path)"
    try place.remove(Self.temporaryFile)
    let file = try StoreError.attempt(what) { () throws(DiskError) in try place.disk.open(path, create: true) }
    for run in runs {
      let block = blanked(try reader.rows(of: run), of: run)
      try StoreError.attempt(what) { () throws(DiskError) in try writeAll(block, to: file, at: run.offset) }
    }
    try StoreError.sync(what) { () throws(DiskError) in try file.sync() }
    return file
  }

  private func blanked(_ rows: AppendedRows, of run: AppendedRun) -> [UInt8] {
    let firstLive = rows.lowerBound(floor(of: run))
    var (kept, block) = (ByteWriter(capacity: run.count), ByteWriter(capacity: run.count))
    for row in 0..<rows.count {
      let value = rows.value(row)
      kept.row(
        [UInt8](copying: rows.key(row)),
        row < firstLive ? [UInt8](repeating: 0, count: value.count) : [UInt8](copying: value))
    }
    place.encode(kept, first: run.first, last: run.last, at: run.offset, in: run.file.number, into: &block)
    precondition(block.count == run.count, "A blanked block keeps its length.")
    return block.bytes
  }
}
