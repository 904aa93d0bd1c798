internal import Bytes
internal import Environment

extension AppendedWriter {
  /// The journal's syncs wait behind those of a packed file, so none of these may be large.
  private static let packedBytesPerSync: UInt64 = 4 << 20

  /// Writes and syncs a file with the live rows of the inputs. It counts once a flush names it. A start before that
  /// removes it.
  func pack(_ packing: AppendedPacking) throws(StoreError) -> PackedFile {
    try continueBehind(packing.output)
    do throws(StoreError) {
      var packed = PackedFile(inputs: packing.inputs, file: try create(packing.output))
      for strand in packing.strands {
        let runs = try copy(strand, into: &packed)
        packed.strands.append(runs)
      }
      try sync(packed)
      return packed
    } catch {
      try? place.remove(packing.output)
      throw error
    }
  }

  /// Each flush leaves a small block of a slow strand. These are joined.
  private func copy(_ strand: AppendedPacking.Strand, into packed: inout PackedFile) throws(StoreError) -> [AppendedRun]
  {
    let reader = AppendedReader(place)
    var runs: [AppendedRun] = []
    var block = ByteWriter()
    var first: [UInt8] = []
    for (position, run) in strand.runs.enumerated() {
      let rows = try reader.rows(of: run)
      for row in rows.lowerBound(strand.floor)..<rows.count {
        if block.count == 0 { first = [UInt8](copying: rows.key(row)) }
        block.row(rows.key(row), rows.value(row))
        let isLast = position == strand.runs.count - 1 && row == rows.count - 1
        guard isLast || block.count >= AppendedBlock.bytes else { continue }
        runs.append(try write(block, first: first, last: [UInt8](copying: rows.key(row)), into: &packed))
        block.bytes.removeAll(keepingCapacity: true)
      }
    }
    return runs
  }

  private func write(
    _ rows: ByteWriter, first: [UInt8], last: [UInt8], into packed: inout PackedFile
  ) throws(StoreError) -> AppendedRun {
    let (file, offset) = (packed.file, packed.end)
    var block = ByteWriter(capacity: rows.count + AppendedBlock.headBytes[0])
    place.encode(rows, first: first, last: last, at: offset, in: file.number, into: &block)
    try StoreError.attempt("could not write \(place.path(of: file.number))") { () throws(DiskError) in
      try writeAll(block.bytes, to: file.file, at: offset)
    }
    packed.end += UInt64(block.count)
    if packed.end / Self.packedBytesPerSync > offset / Self.packedBytesPerSync { try sync(packed) }
    return AppendedRun(first: first, last: last, file: file, offset: offset, count: block.count)
  }

  private func sync(_ packed: PackedFile) throws(StoreError) {
    try StoreError.sync("could not sync \(place.path(of: packed.file.number))") { () throws(DiskError) in
      try packed.file.file.sync()
    }
  }
}
