internal import Bytes
internal import Environment

/// Where the sorted files of one database lie, and how their parts are protected.
///
/// A *part* is a block or a file's directory. It ends with a CRC-32C (u32), or in an encrypted store with a seal. Both are
/// bound to the store, the file and the offset.
struct SortedPlace: FilesBesideDatabase {
  static let kind: String = "sorted"

  let disk: any Disk
  let directory: String
  let path: String
  let identity: UInt64
  let cipher: (any Cipher)?

  var trailerBytes: Int { cipher == nil ? 4 : SealLayout.bytes }

  /// Fills the trailer of a part.
  func protect(_ part: UnsafeMutableRawBufferPointer, file: UInt64, offset: UInt64) {
    if let cipher { return cipher.seal(part, at: sealPlace(file, offset)) }
    part.storeBytes(of: checksum(part, file, offset).bigEndian, toByteOffset: part.count - 4, as: UInt32.self)
  }

  /// Reads a part and checks it. In an encrypted store it is decrypted.
  func read(_ part: UnsafeMutableRawBufferPointer, from file: any File, number: UInt64, offset: UInt64)
    throws(StoreError)
  {
    let got: Int = try StoreError.attempt("could not read \(path(of: number))") { () throws(DiskError) in
      try file.read(into: part, at: offset)
    }
    guard got == part.count, got >= trailerBytes else { throw damaged(number, "its end is missing") }
    guard isIntact(part, number, offset) else { throw damaged(number, "a checksum does not agree") }
  }

  private func isIntact(_ part: UnsafeMutableRawBufferPointer, _ file: UInt64, _ offset: UInt64) -> Bool {
    if let cipher { return cipher.open(part, at: sealPlace(file, offset)) }
    let stored: UInt32 = UInt32(bigEndian: part.loadUnaligned(fromByteOffset: part.count - 4, as: UInt32.self))
    return stored == checksum(part, file, offset)
  }

  private func checksum(_ part: UnsafeMutableRawBufferPointer, _ file: UInt64, _ offset: UInt64) -> UInt32 {
    let place: (UInt64, UInt64, UInt64) = (identity.littleEndian, file.littleEndian, offset.littleEndian)
    let seed: UInt32 = withUnsafeBytes(of: place) { CRC32C.checksum($0) }
    return CRC32C.checksum(UnsafeRawBufferPointer(start: part.baseAddress, count: part.count - 4), seed: seed)
  }

  private func sealPlace(_ file: UInt64, _ offset: UInt64) -> SealPlace {
    SealPlace(.sortedPart, owner: identity, part: file, position: offset)
  }
}
