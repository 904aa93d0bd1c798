internal import CZstd

/// The library refuses frames whose window is above 128 MiB.
final class ZstdUnpacker: Unpacker {
  let compression: Compression = .zstd
  private let stream: OpaquePointer

  init() {
    guard let stream: OpaquePointer = ZSTD_createDStream() else { fatalError("libzstd could not begin to unpack.") }
    self.stream = stream
  }

  deinit { ZSTD_freeDStream(stream) }

  func unpack(
    _ input: UnsafeRawBufferPointer, to output: UnsafeMutableRawBufferPointer
  ) -> (read: Int, written: Int, isAtEnd: Bool)? {
    var from: ZSTD_inBuffer = ZSTD_inBuffer(src: input.baseAddress, size: input.count, pos: 0)
    var to: ZSTD_outBuffer = ZSTD_outBuffer(dst: output.baseAddress, size: output.count, pos: 0)
    let code: Int = ZSTD_decompressStream(stream, &to, &from)
    return ZSTD_isError(code) == 0 ? (from.pos, to.pos, code == 0) : nil
  }
}
