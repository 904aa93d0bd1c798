internal import Bytes
internal import CCrypto
internal import CZlib
internal import Digests
internal import DocumentKit
internal import Items

/// A checksum of bytes that come in pieces.
struct RunningSum {
  typealias Algorithm = ObjectChecksum.Algorithm

  private static let crc64Table = (0..<256 as Range<UInt64>).map { byte in
    (0..<8).reduce(byte) { crc, _ in CRCPolynomial.nvme.timesX(crc) }
  }

  let algorithm: Algorithm
  private var crc: UInt64 = 0
  private var md5 = MD5_CTX()
  private var sha1 = SHA1Digest()
  private var sha256 = Digests.SHA256()

  init(_ algorithm: Algorithm, of bytes: [UInt8] = []) {
    self.algorithm = algorithm
    MD5_Init(&md5)
    add(bytes[...])
  }

  mutating func add(_ bytes: ArraySlice<UInt8>) {
    bytes.withUnsafeBufferPointer { bytes in
      guard let start = bytes.baseAddress else { return }
      switch algorithm {
      case .crc32: crc = UInt64(crc32_z(uLong(crc), start, bytes.count))
      case .crc32c: crc = UInt64(CRC32C.checksum(UnsafeRawBufferPointer(bytes), seed: UInt32(crc)))
      case .crc64nvme:
        let table = Self.crc64Table
        crc = ~bytes.reduce(~crc) { table[Int(UInt8(truncatingIfNeeded: $0) ^ $1)] ^ $0 >> 8 }
      case .md5: MD5_Update(&md5, start, bytes.count)
      case .sha1: sha1.update(raw: UnsafeRawBufferPointer(bytes))
      case .sha256: sha256.update(raw: UnsafeRawBufferPointer(bytes))
      }
    }
  }

  /// Adds `count` bytes of which only the CRC is known.
  mutating func add(count: Int, withCRC digest: [UInt8]) {
    guard let polynomial = algorithm.polynomial else { fatalError("Only CRCs can be joined.") }
    crc = polynomial.shifted(crc, byBytes: count) ^ digest.reduce(0) { $0 << 8 | UInt64($1) }
  }

  var digest: [UInt8] {
    var (copy, digest) = (self, [UInt8](repeating: 0, count: algorithm.digestBytes))
    switch algorithm {
    case .crc32, .crc32c, .crc64nvme: digest = withUnsafeBytes(of: crc.bigEndian) { Array($0.suffix(digest.count)) }
    case .md5: MD5_Final(&digest, &copy.md5)
    case .sha1: digest = sha1.finalize()
    case .sha256: digest = sha256.finalize()
    }
    return digest
  }

  var checksum: ObjectChecksum { ObjectChecksum(algorithm, String(decoding: Base64.encode(digest), as: UTF8.self)) }
}

/// Arithmetic modulo a CRC's polynomial. The highest bit stands for x⁰.
struct CRCPolynomial {
  static let nvme = CRCPolynomial(bits: 0x9A6C_9329_AC4B_C9B5, width: 64)

  let bits: UInt64
  let width: Int

  func timesX(_ value: UInt64) -> UInt64 { value >> 1 ^ (value & 1) * bits }

  /// Multiplies by x to the power of 8 × `count`.
  func shifted(_ crc: UInt64, byBytes count: Int) -> UInt64 {
    var (result, power) = (crc, UInt64(1) << (width - 9))
    for bit in 0..<count.bitWidth - count.leadingZeroBitCount {
      if count >> bit & 1 == 1 { result = product(result, power) }
      power = product(power, power)
    }
    return result
  }

  private func product(_ left: UInt64, _ right: UInt64) -> UInt64 {
    (0..<width).reduce(0) { sum, bit in timesX(sum) ^ (left >> bit & 1 == 1 ? right : 0) }
  }
}
