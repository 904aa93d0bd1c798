internal import CZstd
package import ImageKit
internal import OS

/// Where the frames lie in a stored file.
package struct InstanceLayout: Decodable, Sendable {
  package let syntax: String
  /// The offset and the length of each.
  package let frames: [[Int]]
  /// What `gantry-dicom` needs to unpack the file or a frame.
  let note: String
}

/// All that is known of an instance without its file.
package struct InstanceDetails: Sendable {
  /// One line.
  let layoutJSON: [UInt8]
  /// In DICOM's JSON model. A `BulkDataURI` is only a path of tags and item numbers.
  package let metadata: [UInt8]

  package func layout() throws -> InstanceLayout { try JSONCoding.decode(InstanceLayout.self, from: layoutJSON) }
  package func attributes() throws -> DICOMSet { try DICOMSet(parsing: metadata) }
}

/// The stored form: both texts with a line break between them, packed by Zstandard.
extension InstanceDetails {
  init(packed: [UInt8], size: Int) throws {
    let bytes = [UInt8](unsafeUninitializedCapacity: size) { output, count in
      count = ZSTD_decompress(output.baseAddress, size, packed, packed.count) == size ? size : 0
    }
    guard let end = bytes.firstIndex(of: UInt8(ascii: "\n")) else {
      throw CommandError("the stored metadata of an instance is damaged")
    }
    self.init(layoutJSON: Array(bytes[..<end]), metadata: Array(bytes[(end + 1)...]))
  }

  var size: Int { layoutJSON.count + 1 + metadata.count }

  func packed() throws -> [UInt8] {
    let bytes = layoutJSON + [UInt8(ascii: "\n")] + metadata
    return try Array(unsafeUninitializedCapacity: ZSTD_compressBound(size)) { output, count in
      let result = ZSTD_compress(output.baseAddress, output.count, bytes, size, ZSTD_CLEVEL_DEFAULT)
      guard ZSTD_isError(result) == 0 else { throw CommandError("there is no memory to pack metadata") }
      count = result
    }
  }
}
