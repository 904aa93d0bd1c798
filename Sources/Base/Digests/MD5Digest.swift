internal import CCrypto

/// MD5 (RFC 1321), only because the manifests of exports carry it. It proves nothing against a forger.
public enum MD5Digest {
  /// 16 bytes.
  public static func hash(_ bytes: [UInt8]) -> [UInt8] {
    var (context, digest): (MD5_CTX, [UInt8]) = (MD5_CTX(), [UInt8](repeating: 0, count: Int(MD5_DIGEST_LENGTH)))
    MD5_Init(&context)
    MD5_Update(&context, bytes, bytes.count)
    MD5_Final(&digest, &context)
    return digest
  }
}
