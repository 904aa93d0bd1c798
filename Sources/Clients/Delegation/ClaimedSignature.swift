internal import Bytes
internal import Client
internal import Digests
internal import Items

/// A signature and what it signs. The service knows the request, and the coordinator knows the secret.
package struct ClaimedSignature: Codable, Sendable {
  private static let textsMax = 4

  package let value: String
  package let token: String?
  /// Clients spell some requests in several ways. One must match.
  private let texts: [String]
  /// `DAY/REGION/SERVICE/aws4_request`; nil in version 2.
  package let scope: String?
  package var wantsSigningKey = false

  package init(_ value: String, token: String?, of texts: [String], scope: String?) {
    (self.value, self.token, self.texts, self.scope) = (value, token, texts, scope)
  }

  /// For a caller that has sent its secret itself. The secret goes no further, and this signs no real request.
  package init(secret: String, token: String?, service: String) {
    let (day, region, text) = ("19700101", "none", "password")
    let key = HMAC256(key: SigningKey.bytes(secretKey: secret, day: Array(day.utf8), region: region, service: service))
    let scope = "\(day)/\(region)/\(service)/aws4_request"
    self.init(key.code(of: Array(text.utf8)).hexadecimal, token: token, of: [text], scope: scope)
  }

  package func signingKey(secret: String, service: String) -> [UInt8]? {
    guard let parts = scope?.split(separator: "/"), parts.count == 4 else { return nil }
    return SigningKey.bytes(secretKey: secret, day: Array(parts[0].utf8), region: String(parts[1]), service: service)
  }

  package func isValid(secret: String, service: String) -> Bool {
    let key = signingKey(secret: secret, service: service).map(HMAC256.init)
    return texts.prefix(Self.textsMax).contains { text in
      Self.isEqual(value, key?.code(of: Array(text.utf8)).hexadecimal ?? Self.version2(of: text, secret: secret))
    }
  }

  /// It compares hashes, so its time does not tell where the signatures differ.
  package static func isEqual(_ one: String, _ other: String) -> Bool {
    SHA256.hash(Array(one.utf8)) == SHA256.hash(Array(other.utf8))
  }

  /// HMAC-SHA1 (RFC 2104) in Base64.
  private static func version2(of text: String, secret: String) -> String {
    let key = secret.utf8.count > 64 ? SHA1Digest.hash(Array(secret.utf8)) : Array(secret.utf8)
    let block = key + [UInt8](repeating: 0, count: 64 - key.count)
    let inner = SHA1Digest.hash(block.map { $0 ^ 0x36 } + Array(text.utf8))
    return String(decoding: Base64.encode(SHA1Digest.hash(block.map { $0 ^ 0x5C } + inner)), as: UTF8.self)
  }
}
