internal import Bytes
internal import Client
internal import Digests

/// The drill's bucket, over the S3 API. No call is repeated.
struct DrillBucket: Sendable {
  private static let timeoutMs = 20_000
  private static let transitions = [(30, "STANDARD_IA"), (60, "GLACIER_IR"), (90, "DEEP_ARCHIVE")]

  let endpoint: Endpoint
  let region: String
  let http: HTTPClient

  /// The filter of sizes lets small objects move too.
  func create() async throws {
    let steps = Self.transitions.map { "<Transition><Days>\($0)</Days><StorageClass>\($1)</StorageClass></Transition>" }
    let rules = """
      <LifecycleConfiguration><Rule><Status>Enabled</Status>\
      <Filter><ObjectSizeGreaterThan>0</ObjectSizeGreaterThan></Filter>\(steps.joined())</Rule></LifecycleConfiguration>
      """
    try await call("PUT", "")
    try await call("PUT", "?lifecycle", Array(rules.utf8))
  }

  func restore(_ key: String) async throws {
    try await call("POST", "/\(key)?restore", Array("<RestoreRequest><Days>30000</Days></RestoreRequest>".utf8))
  }

  /// Throws unless the call succeeds.
  @discardableResult func call(_ method: String, _ path: String, _ body: [UInt8] = []) async throws -> HTTPResponse {
    let answer = try await send(method, path, body)
    guard answer.status < 300 else { throw DrillError("\(method) on the drill's bucket got \(answer.refusal)") }
    return answer
  }

  func send(_ method: String, _ path: String, _ body: [UInt8] = []) async throws -> HTTPResponse {
    var request = HTTPRequest(method, "/gantry-drill\(path)", body: body)
    if let key = endpoint.storedKey {
      var signer = SigV4Signer(credentials: key, region: region, service: "s3")
      request.headers = [("x-amz-content-sha256", SHA256.hash(body).hexadecimal)]
      request.headers += signer.sign(
        method: method, path: request.path, headers: [("Host", endpoint.authority)] + request.headers, body: body,
        at: .now)
    }
    return try await http.send(request, to: endpoint, timeoutMs: Self.timeoutMs)
  }
}

extension HTTPResponse {
  /// The text of the first such element of an S3 answer.
  func element(_ name: String) -> String? {
    String(decoding: body, as: UTF8.self).split(separator: "<").first { $0.hasPrefix("\(name)>") }
      .map { String($0.dropFirst(name.count + 1)) }
  }

  var refusal: String { "\(status) \(element("Code") ?? "without a code")" }
}
