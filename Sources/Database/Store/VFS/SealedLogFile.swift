internal import Environment

/// SQLite's log, encrypted. SQLite sees its usual offsets and sizes.
///
/// SQLite writes the file's header, each frame's header and each page at once. On disk, each of these *units* is encrypted
/// and followed by its seal. Headers are encrypted too, because their checksums are linear in the page's content.
///
/// A unit with a wrong seal reads as zeros. So recovery ends at a torn frame, as it does at a wrong checksum.
final class SealedLogFile: File {
  /// Where a unit begins for SQLite and on disk, and its length without the seal.
  private typealias Unit = (offset: UInt64, stored: UInt64, count: Int)

  /// Four bytes of the tag of the last unit read or written, 1 if it was damaged. They save ``LogSums`` a checksum.
  private(set) var lastSum: UInt32 = 1

  private let file: any File
  private let cipher: any Cipher
  private let pages: PageSeal
  private let scratch: UnsafeMutableRawBufferPointer

  private var sealBytes: UInt64 { UInt64(SealLayout.bytes) }
  private var frameBytes: UInt64 { LogSums.frameHeaderBytes + UInt64(pages.pageBytes) }
  private var storedHeaderBytes: UInt64 { LogSums.headerBytes + sealBytes }
  private var storedFrameBytes: UInt64 { frameBytes + 2 * sealBytes }

  /// Nil if the store is not encrypted.
  init?(_ file: any File, _ pages: PageSeal) {
    guard let cipher = pages.cipher else { return nil }
    self.file = file
    self.cipher = cipher
    self.pages = pages
    scratch = UnsafeMutableRawBufferPointer.allocate(byteCount: pages.pageBytes + SealLayout.bytes, alignment: 64)
  }

  deinit { scratch.deallocate() }

  func read(into buffer: UnsafeMutableRawBufferPointer, at offset: UInt64) throws(DiskError) -> Int {
    var done: Int = 0
    while done < buffer.count {
      let next: UInt64 = offset + UInt64(done)
      let unit: Unit = unit(at: next)
      let sealed: UnsafeMutableRawBufferPointer = room(for: unit)
      guard try file.read(into: sealed, at: unit.stored) == sealed.count else { break }
      lastSum = cipher.open(sealed, at: pages.place(.storeLog, unit.offset)) ? sum(of: sealed) : 1
      let start: Int = Int(next - unit.offset)
      let count: Int = min(unit.count - start, buffer.count - done)
      (buffer.baseAddress! + done).copyMemory(from: sealed.baseAddress! + start, byteCount: count)
      done += count
    }
    return done
  }

  func write(_ buffer: UnsafeRawBufferPointer, at offset: UInt64) throws(DiskError) {
    let unit: Unit = unit(at: offset)
    guard unit.offset == offset, unit.count == buffer.count else {
      throw DiskError(.inputOutput, "SQLite wrote a part of a header or page to its log")
    }
    let sealed: UnsafeMutableRawBufferPointer = room(for: unit)
    cipher.seal(buffer, to: sealed.baseAddress!, at: pages.place(.storeLog, offset))
    lastSum = sum(of: sealed)
    try file.write(UnsafeRawBufferPointer(sealed), at: unit.stored)
  }

  /// Only whole frames count.
  func size() throws(DiskError) -> UInt64 {
    let stored: UInt64 = try file.size()
    guard stored >= storedHeaderBytes else { return 0 }
    return LogSums.headerBytes + (stored - storedHeaderBytes) / storedFrameBytes * frameBytes
  }

  func truncate(to size: UInt64) throws(DiskError) { try file.truncate(to: unit(at: size).stored) }
  func sync() throws(DiskError) { try file.sync() }
  func close() { file.close() }

  private func unit(at offset: UInt64) -> Unit {
    if offset < LogSums.headerBytes { return (0, 0, Int(LogSums.headerBytes)) }
    let frame: UInt64 = (offset - LogSums.headerBytes) / frameBytes
    let start: UInt64 = LogSums.headerBytes + frame * frameBytes
    let stored: UInt64 = storedHeaderBytes + frame * storedFrameBytes
    let header: UInt64 = LogSums.frameHeaderBytes
    if offset < start + header { return (start, stored, Int(header)) }
    return (start + header, stored + header + sealBytes, pages.pageBytes)
  }

  private func room(for unit: Unit) -> UnsafeMutableRawBufferPointer {
    UnsafeMutableRawBufferPointer(rebasing: scratch[..<(unit.count + SealLayout.bytes)])
  }

  private func sum(of sealed: UnsafeMutableRawBufferPointer) -> UInt32 {
    max(sealed.loadUnaligned(fromByteOffset: sealed.count - 4, as: UInt32.self), 2)
  }
}
