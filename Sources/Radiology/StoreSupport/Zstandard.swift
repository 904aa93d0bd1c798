internal import CZstd
internal import OS

/// For bytes whose size is stored beside them.
package enum Zstandard {
  package static func packed(_ bytes: [UInt8]) throws -> [UInt8] {
    try Array(unsafeUninitializedCapacity: ZSTD_compressBound(bytes.count)) { output, count in
      let result = ZSTD_compress(output.baseAddress, output.count, bytes, bytes.count, ZSTD_CLEVEL_DEFAULT)
      guard ZSTD_isError(result) == 0 else { throw CommandError("there is no memory to compress data") }
      count = result
    }
  }

  /// For bytes from ``packed(_:)`` whose size is lost. Empty if they are damaged.
  package static func unpacked(_ packed: [UInt8]) -> [UInt8] {
    let size = Int32(exactly: ZSTD_getFrameContentSize(packed, packed.count))
    return size.map { unpacked(packed, size: Int($0)) } ?? []
  }

  /// Empty if the bytes are damaged.
  package static func unpacked(_ packed: [UInt8], size: Int) -> [UInt8] {
    Array(unsafeUninitializedCapacity: size) { output, count in
      count = ZSTD_decompress(output.baseAddress, size, packed, packed.count) == size ? size : 0
    }
  }
}
