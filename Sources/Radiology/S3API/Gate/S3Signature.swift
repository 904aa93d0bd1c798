internal import Bytes
internal import Client
internal import Delegation
internal import Digests
internal import HTTPTypes

/// What a request says of its sender: version 4 in a header or link, or version 2 in a link.
///
/// Source: "Authenticating Requests", Amazon S3 API reference.
struct S3Signature {
  static let algorithm = "AWS4-HMAC-SHA256"
  private static let unsignedPayload = "UNSIGNED-PAYLOAD"
  /// The parameters of served calls that version 2 signs, besides `response-…`.
  private static let subresources: Set = [
    "delete", "lifecycle", "location", "partNumber", "restore", "tagging", "uploadId", "uploads", "versionId",
    "versioning", "versions",
  ]

  private let request: S3Request
  private let path: String
  private let rawQuery: String
  /// `Credential`, `SignedHeaders` and `Signature` of version 4.
  private var fields: [String: String] = [:]

  init(_ request: S3Request) {
    (self.request, (path, rawQuery)) = (request, (request.head.path ?? "").cut(at: "?"))
    for name in ["Credential", "SignedHeaders", "Signature"] { fields[name] = request.query["X-Amz-\(name)"] }
    for field in (request.headers["authorization"] ?? "").cut(at: " ").1.split(separator: ",") {
      let (name, value) = String(field).trimmed.cut(at: "=")
      fields[name] = value
    }
  }

  var accessKey: String? { fields["Credential"]?.cut(at: "/").0 ?? request.query["AWSAccessKeyId"] }
  var isLink: Bool { request.headers["authorization"] == nil }

  /// Nil in version 2.
  var time: SigningTime? {
    guard !request.isVersion2Link else { return nil }
    return request.headers["x-amz-date"].flatMap(SigningTime.init(basic:))
      ?? request.headers["date"].flatMap(SigningTime.init(sentDate:))
  }

  /// Throws if no secret could make the request valid.
  func claim() throws -> ClaimedSignature {
    let ways = [!isLink, request.isVersion4Link, request.isVersion2Link].count { $0 }
    guard ways > 0 else { throw S3Error.denied("This service has users. Sign the request, or use a presigned link.") }
    guard ways == 1 else { throw S3Error.argument("Send either the header Authorization or one presigned link.") }
    // A signature does not fix the order of equal names, nor where a value with a line break ends.
    let names = try S3Request.pairs(in: rawQuery).map { $0.0.lowercased() }
    guard Set(names).count == names.count, !request.headers.contains(where: { ($0 + $1).utf8.contains(10) }) else {
      throw S3Error.argument("A parameter is repeated, or has a line break.")
    }
    return request.isVersion2Link ? version2 : try version4()
  }

  private var token: String? { request.headers["x-amz-security-token"] }

  private var version2: ClaimedSignature {
    let (headers, query) = (request.headers, request.query)
    let opening = [request.head.method.rawValue, headers["content-md5"], headers["content-type"], query["Expires"]]
    let own = headers.filter { $0.key.hasPrefix("x-amz-") }.sorted { $0.key < $1.key }.map { "\($0):\($1.trimmed)" }
    let parameters = query.filter { Self.subresources.contains($0.key) || $0.key.hasPrefix("response-") }
      .sorted { $0.key < $1.key }.map { $1.isEmpty ? $0 : "\($0)=\($1)" }.joined(separator: "&")
    let texts = request.version2Paths.map { path in
      (opening.map { $0 ?? "" } + own + [parameters.isEmpty ? path : "\(path)?\(parameters)"]).joined(separator: "\n")
    }
    return ClaimedSignature(query["Signature"] ?? "", token: token, of: texts, scope: nil)
  }

  private func version4() throws -> ClaimedSignature {
    guard request.headers["authorization"]?.cut(at: " ").0 ?? request.query["X-Amz-Algorithm"] == Self.algorithm else {
      throw S3Error.request("The authorization mechanism is not supported. Please use \(Self.algorithm).")
    }
    guard let time else { throw S3Error.denied("A signed request needs a valid x-amz-date or Date.") }
    guard let value = fields["Signature"], let scope = fields["Credential"]?.cut(at: "/").1,
      scope.split(separator: "/").count == 4, scope.hasPrefix(time.description.prefix(8) + "/"),
      scope.hasSuffix("/s3/aws4_request")
    else {
      let code = isLink ? "AuthorizationQueryParametersError" : "AuthorizationHeaderMalformed"
      throw S3Error(400, code, "Send Signature, and Credential as KEY/DAY/REGION/s3/aws4_request.")
    }
    guard isLink || abs(time.secondsSince1970 - SigningTime.now.secondsSince1970) <= SignatureVerifier.skewSecondsMax
    else { throw S3Error(403, "RequestTimeTooSkewed", "The request's time is more than 15 minutes off.") }
    let texts = try canonicalRequests().map { "\(Self.algorithm)\n\(time)\n\(scope)\n\(SHA256.hash($0).hexadecimal)" }
    var claim = ClaimedSignature(value, token: token, of: texts, scope: scope)
    claim.wantsSigningKey = try FrameSignatures.areAnnounced(in: request)
    return claim
  }

  private func canonicalRequests() throws -> [[UInt8]] {
    let hashes = [request.headers["x-amz-content-sha256"], isLink ? Self.unsignedPayload : nil].compactMap(\.self)
    guard !hashes.isEmpty else { throw S3Error.request("The header x-amz-content-sha256 is missing.") }
    let query = request.query.filter { $0.key != "X-Amz-Signature" }
      .map { "\(PercentText.encoded($0))=\(PercentText.encoded($1))" }.joined(separator: "&")
    let (method, headers) = (request.head.method.rawValue, try signedHeaders())
    // Some clients sign the path as they send it, and others encode it anew.
    let plain = PercentText.decoded(
      path.split(separator: "+", omittingEmptySubsequences: false).joined(separator: "%2B"))
    return Set([path, PercentText.encoded(plain, keepingSlashes: true)]).flatMap { path in
      let canonical = CanonicalRequest(method: method, path: "\(path)?\(query)", headers: headers)
      return hashes.map { canonical.closed(bodyHash: Array($0.utf8)) }
    }
  }

  private func signedHeaders() throws -> [(name: String, value: String)] {
    let names = Set((fields["SignedHeaders"] ?? "").split(separator: ";").map(String.init))
    let sent = request.head.headerFields.map { (name: $0.name.canonicalName, value: $0.value) }
    let needed = sent.map(\.name).filter { $0.hasPrefix("x-amz-") && (isLink || $0 != "x-amz-content-sha256") }
    if let name = (["host"] + needed).first(where: { !names.contains($0) }) {
      throw S3Error.denied("The request has a header that is not signed: \(name).")
    }
    return [("host", request.head.authority ?? "")] + sent.filter { $0.name != "host" && names.contains($0.name) }
  }
}
