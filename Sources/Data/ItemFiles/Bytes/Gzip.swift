internal import CZlib

package enum Gzip {
  /// zlib's largest window, plus 16 for gzip's header.
  static let windowBits: Int32 = 15 + 16
  static let streamBytes: Int32 = Int32(MemoryLayout<z_stream>.size)
  /// Higher levels take a busy coordinator twice the time for a tenth less space.
  private static let level: Int32 = 3

  /// The same bytes always give the same file.
  package static func pack(_ bytes: [UInt8]) -> [UInt8] { GzipStream(level: level).finish(with: bytes) }
}

final class GzipUnpacker: Unpacker {
  let compression: Compression = .gzip
  /// zlib keeps its address.
  private let stream: UnsafeMutablePointer<z_stream> = .allocate(capacity: 1)

  init() {
    stream.initialize(to: z_stream())
    guard inflateInit2_(stream, Gzip.windowBits, ZLIB_VERSION, Gzip.streamBytes) == Z_OK else {
      fatalError("zlib could not begin to unpack.")
    }
  }

  deinit {
    inflateEnd(stream)
    stream.deallocate()
  }

  func unpack(
    _ input: UnsafeRawBufferPointer, to output: UnsafeMutableRawBufferPointer
  ) -> (read: Int, written: Int, isAtEnd: Bool)? {
    stream.pointee.next_in = .init(mutating: input.baseAddress?.assumingMemoryBound(to: UInt8.self))
    stream.pointee.next_out = output.baseAddress?.assumingMemoryBound(to: UInt8.self)
    (stream.pointee.avail_in, stream.pointee.avail_out) = (uInt(input.count), uInt(output.count))
    let code: Int32 = inflate(stream, Z_NO_FLUSH)
    guard code == Z_OK || code == Z_STREAM_END || code == Z_BUF_ERROR else { return nil }
    let (read, written): (Int, Int) =
      (input.count - Int(stream.pointee.avail_in), output.count - Int(stream.pointee.avail_out))
    if code == Z_STREAM_END { inflateReset(stream) }
    return (read, written, code == Z_STREAM_END)
  }
}
