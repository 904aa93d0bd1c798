internal import Bytes
internal import Environment

/// Reads blocks. Belongs to one thread at a time, like the connection beside it.
final class AppendedReader {
  let place: AppendedPlace
  /// The one that was read last: those who follow a strand come back to it.
  private var newest: AppendedRows?

  init(_ place: AppendedPlace) { self.place = place }

  func rows(of run: AppendedRun) throws(StoreError) -> AppendedRows {
    if let newest, newest.source === run.file, newest.offset == run.offset { return newest }
    let rows = try read(run)
    newest = rows
    return rows
  }

  private func read(_ run: AppendedRun) throws(StoreError) -> AppendedRows {
    let rows = AppendedRows(run)
    let number = run.file.number
    let got = try StoreError.attempt("could not read \(place.path(of: number))") { () throws(DiskError) in
      try run.file.file.read(into: rows.bytes, at: run.offset)
    }
    guard got == run.count else { throw place.damaged(number, "it ends within a block") }
    do throws(MalformedBytes) { try rows.parse(place) } catch { throw place.damaged(number, "\(error.what)") }
    return rows
  }
}

/// The rows of one block.
final class AppendedRows {
  fileprivate let file: UInt64
  /// The number alone does not tell: a packed file may take that of a removed one.
  fileprivate weak var source: AppendedFile?
  fileprivate let offset: UInt64
  fileprivate let bytes: UnsafeMutableRawBufferPointer
  /// Where each begins, in order.
  private var starts: [Int32] = []

  fileprivate init(_ run: AppendedRun) {
    file = run.file.number
    source = run.file
    offset = run.offset
    bytes = .allocate(byteCount: run.count, alignment: 8)
  }

  deinit { bytes.deallocate() }

  var count: Int { starts.count }

  func key(_ row: Int) -> UnsafeRawBufferPointer { field(at: Int(starts[row])) }

  func value(_ row: Int) -> UnsafeRawBufferPointer {
    let start = Int(starts[row])
    return field(at: start + 4 + length(at: start))
  }

  /// The first row whose key is not below `key`.
  func lowerBound(_ key: [UInt8]) -> Int {
    (0..<count).countBefore { row in key.withUnsafeBytes { compareBytes(self.key(row), $0) < 0 } }
  }

  private func length(at offset: Int) -> Int {
    Int(UInt32(bigEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self)))
  }

  private func field(at offset: Int) -> UnsafeRawBufferPointer {
    UnsafeRawBufferPointer(rebasing: bytes[(offset + 4)..<(offset + 4 + length(at: offset))])
  }

  private func head(_ place: AppendedPlace) throws(MalformedBytes) -> AppendedBlock.Head? {
    for count in AppendedBlock.headBytes {
      let start = [UInt8](UnsafeRawBufferPointer(rebasing: bytes[..<min(bytes.count, count)]))
      if let head = try place.decodeHead(start, at: offset, in: file) { return head }
    }
    return nil
  }

  /// Checks the rows, and decrypts them if the store is encrypted. Returns where they end.
  private func openRows(_ head: AppendedBlock.Head, _ place: AppendedPlace) throws(MalformedBytes) -> Int {
    if let sealed = place.sealedBlock(at: offset, in: file) {
      guard sealed.openRows(of: bytes, from: head.headCount) else {
        throw MalformedBytes("the rows of a block have a wrong seal")
      }
      return bytes.count - SealLayout.bytes
    }
    let rows = UnsafeRawBufferPointer(rebasing: bytes[head.headCount...])
    guard CRC32C.checksum(rows, seed: AppendedBlock.seed(place.identity, file, offset)) == head.sum else {
      throw MalformedBytes("the rows of a block have a wrong checksum")
    }
    return bytes.count
  }

  /// Checks the block and finds its rows.
  fileprivate func parse(_ place: AppendedPlace) throws(MalformedBytes) {
    guard let head = try head(place), head.count == bytes.count else {
      throw MalformedBytes("a block has another length")
    }
    let end: Int = try openRows(head, place)
    var offset = head.headCount
    while offset < end {
      starts.append(Int32(offset))
      for _ in 0..<2 {
        guard end - offset >= 4, end - offset - 4 >= length(at: offset) else {
          throw MalformedBytes("a row of a block is too long")
        }
        offset += 4 + length(at: offset)
      }
    }
  }
}
