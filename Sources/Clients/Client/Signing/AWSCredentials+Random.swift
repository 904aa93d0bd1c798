internal import Items

extension AWSCredentials {
  /// A new key in the form of AWS, with a secret of 240 bits from the system's secure generator.
  package static func random(prefix: String = "GKIA") -> AWSCredentials {
    let secret: [UInt8] = (0..<30).map { _ in UInt8.random(in: .min ... .max) }
    return AWSCredentials(
      accessKey: randomID(prefix: prefix), secretKey: String(decoding: Base64.encode(secret), as: UTF8.self))
  }

  package static func randomID(prefix: String) -> String {
    prefix + String((0..<16).compactMap { _ in "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".randomElement() })
  }
}
