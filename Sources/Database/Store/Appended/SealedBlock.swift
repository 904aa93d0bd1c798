internal import Bytes
internal import Environment

/// An ``AppendedBlock`` of an encrypted store. Head and rows are sealed apart, because a start reads only the heads.
///
/// | bytes | field |
/// | --- | --- |
/// | 4 | h, the bytes of the sealed head |
/// | h | sealed: n (u32), the first key (blob), the last key (blob) |
/// | n | sealed: the rows |
///
/// Each seal is bound to the store, the file and the offset at which its encrypted bytes begin.
struct SealedBlock {
  let cipher: any Cipher
  let identity: UInt64
  let file: UInt64
  let offset: UInt64

  func encode(_ rows: ByteWriter, first: [UInt8], last: [UInt8], into writer: inout ByteWriter) {
    var head: ByteWriter = ByteWriter()
    head.u32(UInt32(rows.count + SealLayout.bytes))
    head.blob(first)
    head.blob(last)
    let block: Int = writer.count
    writer.u32(UInt32(head.count + SealLayout.bytes))
    for part: [UInt8] in [head.bytes, rows.bytes] {
      let start: Int = writer.count
      writer.raw(part)
      writer.raw([UInt8](repeating: 0, count: SealLayout.bytes))
      writer.bytes.withUnsafeMutableBytes { (raw: UnsafeMutableRawBufferPointer) in
        cipher.seal(UnsafeMutableRawBufferPointer(rebasing: raw[start...]), at: place(start - block))
      }
    }
  }

  /// Nil if `bytes` end before the head does.
  func head(_ bytes: [UInt8]) throws(MalformedBytes) -> AppendedBlock.Head? {
    var reader: ByteReader = ByteReader(bytes)
    guard let count = try? reader.u32(), var head = try? reader.raw(Int(count)) else { return nil }
    guard head.withUnsafeMutableBytes({ cipher.open($0, at: place(4)) }) else {
      throw MalformedBytes("the head of a block has a wrong seal")
    }
    reader = ByteReader(head)
    let rowCount: Int = Int(try reader.u32())
    return AppendedBlock.Head(
      first: try reader.blob(), last: try reader.blob(), sum: 0, headCount: 4 + head.count, rowCount: rowCount)
  }

  /// Decrypts the rows of a whole block in place.
  func openRows(of block: UnsafeMutableRawBufferPointer, from start: Int) -> Bool {
    cipher.open(UnsafeMutableRawBufferPointer(rebasing: block[start...]), at: place(start))
  }

  private func place(_ start: Int) -> SealPlace {
    SealPlace(.block, owner: identity, part: file, position: offset + UInt64(start))
  }
}

extension AppendedPlace {
  /// Nil if the store is not encrypted.
  func sealedBlock(at offset: UInt64, in file: UInt64) -> SealedBlock? {
    cipher.map { SealedBlock(cipher: $0, identity: identity, file: file, offset: offset) }
  }

  /// The head of a block of either kind. Nil if `bytes` end before it does.
  func decodeHead(_ bytes: [UInt8], at offset: UInt64, in file: UInt64) throws(MalformedBytes) -> AppendedBlock.Head? {
    if let sealed = sealedBlock(at: offset, in: file) { return try sealed.head(bytes) }
    return try AppendedBlock.head(bytes, seed: AppendedBlock.seed(identity, file, offset))
  }
}
