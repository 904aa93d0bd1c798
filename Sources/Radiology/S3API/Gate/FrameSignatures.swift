internal import Bytes
internal import Client
internal import Delegation
internal import Digests
internal import WebService

/// The signatures in a body of `aws-chunked`. Each covers the one before, and the first covers that of the head.
struct FrameSignatures {
  private static let signed = "STREAMING-\(SentSignature.algorithm)-PAYLOAD"
  private static let trailerName = "x-amz-trailer-signature"
  private static let emptyHash = SHA256.hash([]).hexadecimal

  private let key: HMAC256
  private let timeAndScope: String
  private let hasTrailers: Bool
  private var previous: String

  static func areAnnounced(in request: S3Request) throws -> Bool {
    let kind = request.headers["x-amz-content-sha256"] ?? ""
    guard kind.hasPrefix("STREAMING-"), kind != "STREAMING-UNSIGNED-PAYLOAD-TRAILER" else { return false }
    guard [signed, "\(signed)-TRAILER"].contains(kind) else { throw S3Error.unserved("this kind of signed frames") }
    return true
  }

  init(of request: S3Request, _ claim: ClaimedSignature, at time: SigningTime?, key: [UInt8]?) throws {
    guard let key, let time, let scope = claim.scope else { throw WebError.wrongSignature }
    (self.key, timeAndScope, previous) = (HMAC256(key: key), "\(time)\n\(scope)", claim.value)
    hasTrailers = request.headers["x-amz-content-sha256"] != Self.signed
  }

  mutating func check(frame hash: [UInt8], signature: String) throws {
    try check(signature, of: "PAYLOAD", "\(Self.emptyHash)\n\(hash.hexadecimal)")
  }

  mutating func check(trailers: [String: String]) throws {
    guard hasTrailers || !trailers.isEmpty else { return }
    let lines = trailers.filter { $0.key != Self.trailerName }.sorted { $0.key < $1.key }.map { "\($0):\($1)\n" }
    try check(trailers[Self.trailerName] ?? "", of: "TRAILER", SHA256.hash(Array(lines.joined().utf8)).hexadecimal)
  }

  private mutating func check(_ signature: String, of kind: String, _ hashes: String) throws {
    let text = "\(SentSignature.algorithm)-\(kind)\n\(timeAndScope)\n\(previous)\n\(hashes)"
    previous = key.code(of: Array(text.utf8)).hexadecimal
    guard ClaimedSignature.isEqual(signature, previous) else { throw WebError.wrongSignature }
  }
}
