internal import Bytes
internal import Environment

/// Rows and tombstones in key order, written once. Any thread may read it.
///
/// The file has blocks and then a directory, each with a trailer (``SortedPlace``).
///
/// ```
/// block:     rows: key length (u32) | key | value length (u32; all ones for a tombstone) | value
/// directory: blocks (array): length with trailer (varint), bound (blob) | last key (blob) | filter (blob)
/// ```
/// A block's *bound* is above every key before the block, and not above its first key.
final class SortedFile {
  /// What the database records of a file.
  struct Listing: Equatable {
    var number: UInt64
    var directoryOffset: UInt64 = 0
    var directoryBytes: Int = 0
    /// Tombstones included.
    var rows: Int = 0
    var tombstones: Int = 0

    /// Counted as the overlay counts its rows.
    var bytes: Int { Int(directoryOffset) + rows * OverlayTree.entryBytes }
  }

  static let tombstoneLength: UInt32 = .max

  let listing: Listing
  let place: SortedPlace
  let filter: KeyFilter
  private let file: any File
  /// Where each block begins, and where the last one ends.
  private let offsets: [UInt64]
  /// All bounds, one after the other.
  private let bounds: [UInt8]
  /// Where each bound begins, and where the last one ends.
  private let boundStarts: [UInt32]
  private let lastKey: [UInt8]

  /// Reads the directory.
  init(_ listing: Listing, _ file: any File, _ place: SortedPlace) throws(StoreError) {
    let part: UnsafeMutableRawBufferPointer = .allocate(byteCount: listing.directoryBytes, alignment: 8)
    defer { part.deallocate() }
    try place.read(part, from: file, number: listing.number, offset: listing.directoryOffset)
    var reader: ByteReader = ByteReader([UInt8](UnsafeRawBufferPointer(rebasing: part.dropLast(place.trailerBytes))))
    var (offsets, bounds, boundStarts): ([UInt64], [UInt8], [UInt32]) = ([0], [], [0])
    do throws(MalformedBytes) {
      for _ in 0..<(try reader.count()) {
        let (start, length): (UInt64, UInt64) = (offsets[offsets.count - 1], try reader.varint())
        guard length <= listing.directoryOffset - start else { throw MalformedBytes("a block is longer than its file") }
        offsets.append(start + length)
        bounds += try reader.blob()
        boundStarts.append(UInt32(bounds.count))
      }
      guard offsets.count > 1 else { throw MalformedBytes("it has no block") }
      lastKey = try reader.blob()
      filter = try KeyFilter(stored: try reader.blob())
      try reader.finish()
    } catch {
      throw place.damaged(listing.number, "\(error.what)")
    }
    (self.listing, self.file, self.place) = (listing, file, place)
    (self.offsets, self.bounds, self.boundStarts) = (offsets, bounds, boundStarts)
  }

  deinit { file.close() }

  var blockCount: Int { offsets.count - 1 }

  /// Whether it may have keys with `from` ≤ key < `to`.
  func meets(from: [UInt8], to: [UInt8]?) -> Bool {
    compareBytes(from, lastKey) <= 0 && to.map { order(ofBound: 0, $0) < 0 } ?? true
  }

  /// The only block that can hold the key.
  func block(of key: [UInt8]) -> Int { max((0..<blockCount).countBefore { order(ofBound: $0, key) <= 0 } - 1, 0) }

  func bytes(ofBlock block: Int) -> Int { Int(offsets[block + 1] - offsets[block]) }

  /// - Parameter part: as long as the block.
  func read(block: Int, into part: UnsafeMutableRawBufferPointer) throws(StoreError) {
    try place.read(part, from: file, number: listing.number, offset: offsets[block])
  }

  private func order(ofBound block: Int, _ key: [UInt8]) -> Int32 {
    let range: Range<Int> = Int(boundStarts[block])..<Int(boundStarts[block + 1])
    return bounds.withUnsafeBytes { (all: UnsafeRawBufferPointer) in
      key.withUnsafeBytes { compareBytes(UnsafeRawBufferPointer(rebasing: all[range]), $0) }
    }
  }
}

extension [SortedFile] {
  /// What the newest file that knows the key says of it. The files are oldest first.
  func find(_ key: [UInt8]) throws(StoreError) -> OverlayLookup {
    if isEmpty { return .absent }
    let hash: UInt64 = key.withUnsafeBytes(KeyFilter.hash)
    for file: SortedFile in reversed() where file.filter.mayHold(hash) {
      let cursor: SortedCursor = try SortedCursor(file, from: key, to: nil, reverse: false)
      guard !cursor.isAtEnd, key.withUnsafeBytes({ compareBytes(cursor.key, $0) }) == 0 else { continue }
      return cursor.value.map { .value([UInt8](copying: $0)) } ?? .deleted
    }
    return .absent
  }
}
