internal import CCrypto

/// SHA-1 (FIPS 180-4) of bytes that may come in pieces. S3 has it in checksums and in old signatures.
package struct SHA1Digest: Sendable {
  private var context = SHA_CTX()

  package init() { SHA1_Init(&context) }

  package mutating func update(raw bytes: UnsafeRawBufferPointer) {
    SHA1_Update(&context, bytes.baseAddress, bytes.count)
  }

  /// 20 bytes.
  package func finalize() -> [UInt8] {
    var (last, digest) = (context, [UInt8](repeating: 0, count: Int(SHA_DIGEST_LENGTH)))
    SHA1_Final(&digest, &last)
    return digest
  }

  package static func hash(_ bytes: [UInt8]) -> [UInt8] {
    var hash = Self()
    bytes.withUnsafeBytes { hash.update(raw: $0) }
    return hash.finalize()
  }
}
