internal import Bytes
internal import Environment

/// Writes one ``SortedFile`` from start to end. After an error the file is of no use.
final class SortedFileWriter {
  private(set) var listing: SortedFile.Listing
  private let place: SortedPlace
  private let file: any File
  private let blockBytes: Int
  private var filter: KeyFilter
  /// Bytes that are not in the file yet. They begin at `written`.
  private var pending: ByteWriter = ByteWriter()
  private var written: UInt64 = 0
  private var synced: UInt64 = 0
  /// Where the open block begins in `pending`.
  private var blockStart: Int = 0
  private var blockCount: Int = 0
  private var blocks: ByteWriter = ByteWriter()
  private var bound: [UInt8] = []
  private var lastKey: [UInt8] = []

  private static let writeBytes: Int = 256 << 10
  /// The journal's syncs wait behind those of this file, so none of these may be large.
  private static let syncBytes: UInt64 = 2 << 20
  /// A block is at least so many times as long as its bound, which stays in memory.
  private static let blockBytesPerBoundByte: Int = 32

  /// - Parameter rows: at most so many follow.
  init(number: UInt64, rows: Int, blockBytes: Int, _ place: SortedPlace) throws(StoreError) {
    listing = SortedFile.Listing(number: number)
    filter = KeyFilter(keys: rows)
    self.blockBytes = blockBytes
    self.place = place
    file = try StoreError.attempt("could not create \(place.path(of: number))") { () throws(DiskError) in
      let file: any File = try place.disk.open(place.path(of: number), create: true)
      // A crash may have brought back a removed file of this name.
      try file.truncate(to: 0)
      return file
    }
  }

  /// Keys must ascend. A value of nil is a tombstone.
  func add(_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?) throws(StoreError) {
    if pending.count - blockStart >= max(blockBytes, bound.count * Self.blockBytesPerBoundByte) { try endBlock() }
    if pending.count == blockStart { bound = [UInt8](key.prefix(boundBytes(of: key))) }
    pending.u32(UInt32(key.count))
    pending.raw(key)
    pending.u32(value.map { UInt32($0.count) } ?? SortedFile.tombstoneLength)
    if let value { pending.raw(value) } else { listing.tombstones += 1 }
    filter.add(KeyFilter.hash(key))
    listing.rows += 1
    lastKey.removeAll(keepingCapacity: true)
    lastKey.append(contentsOf: key)
  }

  /// Writes the directory, and makes the file and its name durable. There must be a row.
  func finish() throws(StoreError) -> SortedFile {
    try endBlock()
    listing.directoryOffset = written + UInt64(pending.count)
    pending.count(blockCount)
    pending.raw(blocks.bytes)
    pending.blob(lastKey)
    pending.blob(filter.bytes)
    listing.directoryBytes = endPart()
    try write()
    try sync()
    try StoreError.sync("could not sync \(place.directory)") { () throws(DiskError) in
      try place.disk.syncDirectory(place.directory)
    }
    return try SortedFile(listing, file, place)
  }

  /// The shortest beginning of the key that is above the key before it.
  private func boundBytes(of key: UnsafeRawBufferPointer) -> Int {
    guard listing.rows > 0 else { return key.count }
    var shared: Int = 0
    while shared < lastKey.count, lastKey[shared] == key[shared] { shared += 1 }
    return shared + 1
  }

  private func endBlock() throws(StoreError) {
    blocks.count(endPart())
    blocks.blob(bound)
    blockCount += 1
    if pending.count >= Self.writeBytes { try write() }
    if written - synced >= Self.syncBytes { try sync() }
  }

  /// Returns the length of the part with its trailer.
  private func endPart() -> Int {
    let start: Int = blockStart
    pending.bytes.append(contentsOf: repeatElement(0, count: place.trailerBytes))
    let (place, number, offset): (SortedPlace, UInt64, UInt64) = (place, listing.number, written + UInt64(start))
    pending.bytes.withUnsafeMutableBytes {
      place.protect(UnsafeMutableRawBufferPointer(rebasing: $0[start...]), file: number, offset: offset)
    }
    blockStart = pending.count
    return blockStart - start
  }

  private func write() throws(StoreError) {
    try StoreError.attempt("could not write \(place.path(of: listing.number))") { () throws(DiskError) in
      try writeAll(pending.bytes, to: file, at: written)
    }
    written += UInt64(pending.count)
    pending.bytes.removeAll(keepingCapacity: true)
    blockStart = 0
  }

  private func sync() throws(StoreError) {
    try StoreError.sync("could not sync \(place.path(of: listing.number))") { () throws(DiskError) in try file.sync() }
    synced = written
  }
}
