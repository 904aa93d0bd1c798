internal import CCrypto

/// SHA-256 (FIPS 180-4) of bytes that may come in pieces. A copy goes on by itself.
public struct SHA256: Sendable {
  static let blockBytes = 64

  private var context = SHA256_CTX()

  public init() { SHA256_Init(&context) }

  public mutating func update(_ bytes: [UInt8]) {
    _ = bytes.withUnsafeBytes { SHA256_Update(&context, $0.baseAddress, $0.count) }
  }

  public mutating func update(raw bytes: UnsafeRawBufferPointer) {
    _ = SHA256_Update(&context, bytes.baseAddress, bytes.count)
  }

  /// ``finalize()`` without an allocation.
  public var digest: SIMD32<UInt8> {
    var (last, digest): (SHA256_CTX, SIMD32<UInt8>) = (context, .zero)
    _ = withUnsafeMutableBytes(of: &digest) { SHA256_Final($0.baseAddress?.assumingMemoryBound(to: UInt8.self), &last) }
    return digest
  }

  /// 32 bytes.
  public func finalize() -> [UInt8] {
    var last = context
    return [UInt8](unsafeUninitializedCapacity: Int(SHA256_DIGEST_LENGTH)) { bytes, count in
      SHA256_Final(bytes.baseAddress, &last)
      count = Int(SHA256_DIGEST_LENGTH)
    }
  }

  public static func hash(_ bytes: [UInt8]) -> [UInt8] {
    var hash = SHA256()
    hash.update(bytes)
    return hash.finalize()
  }
}

/// HMAC-SHA-256 (RFC 2104) under one key, which is hashed once.
public struct HMAC256: Sendable {
  private var inner = SHA256()
  private var outer = SHA256()

  public init(key: [UInt8]) {
    var block = key.count > SHA256.blockBytes ? SHA256.hash(key) : key
    block += [UInt8](repeating: 0, count: SHA256.blockBytes - block.count)
    inner.update(block.map { $0 ^ 0x36 })
    outer.update(block.map { $0 ^ 0x5C })
  }

  /// 32 bytes.
  public func code(of bytes: [UInt8]) -> [UInt8] {
    var (inner, outer) = (inner, outer)
    inner.update(bytes)
    outer.update(inner.finalize())
    return outer.finalize()
  }

  /// ``code(of:)`` without an allocation.
  public func digest(of bytes: [UInt8]) -> SIMD32<UInt8> {
    var (inner, outer): (SHA256, SHA256) = (inner, outer)
    inner.update(bytes)
    withUnsafeBytes(of: inner.digest) { outer.update(raw: $0) }
    return outer.digest
  }
}
