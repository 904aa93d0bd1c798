internal import CZlib

/// Packs a text of any length as one member of gzip. Some clients read no second member.
package final class GzipStream {
  private static let pieceBytes = 32 << 10

  /// zlib keeps its address.
  private let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
  private let room = UnsafeMutableBufferPointer<UInt8>.allocate(capacity: pieceBytes)
  private var packed: [UInt8] = []

  /// - Parameter level: from 1, the quickest, to 9.
  package init(level: Int32) {
    stream.initialize(to: z_stream())
    let code = deflateInit2_(
      stream, level, Z_DEFLATED, Gzip.windowBits, 8, Z_DEFAULT_STRATEGY, ZLIB_VERSION, Gzip.streamBytes)
    guard code == Z_OK else { fatalError("zlib could not begin to pack.") }
  }

  deinit {
    deflateEnd(stream)
    stream.deallocate()
    room.deallocate()
  }

  package func add(_ bytes: [UInt8]) { pack(bytes, Z_NO_FLUSH) }

  /// Nil until a piece is worth sending.
  package func takePiece() -> [UInt8]? { packed.count < Self.pieceBytes ? nil : exchange(&packed, with: []) }

  /// The last piece.
  package func finish(with bytes: [UInt8]) -> [UInt8] {
    pack(bytes, Z_FINISH)
    return packed
  }

  private func pack(_ bytes: [UInt8], _ flush: Int32) {
    bytes.withUnsafeBufferPointer { input in
      (stream.pointee.next_in, stream.pointee.avail_in) = (.init(mutating: input.baseAddress), uInt(input.count))
      repeat {
        (stream.pointee.next_out, stream.pointee.avail_out) = (room.baseAddress, uInt(room.count))
        guard deflate(stream, flush) != Z_STREAM_ERROR else { fatalError("zlib has lost its state.") }
        packed += UnsafeBufferPointer(rebasing: room.dropLast(Int(stream.pointee.avail_out)))
      } while stream.pointee.avail_out == 0
    }
  }
}
