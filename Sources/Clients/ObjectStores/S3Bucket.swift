internal import Bytes
internal import Client
internal import Digests
package import Environment
internal import Items

/// One bucket, for tasks. Each call tries once.
package struct S3Bucket: Sendable {
  package struct Failure: Error, CustomStringConvertible {
    /// S3's name for the error. Nil if no such answer came.
    package let code: String?
    package let description: String
  }

  /// Of one answer. The HTTP client takes twice as much.
  private static let pieceBytesMax = 16 << 20

  package let name: String
  package let client: S3Client

  package init(_ name: String, at client: S3Client) { (self.name, self.client) = (name, client) }

  /// Makes the bucket. Only an empty one without rules gets these: they would archive and delete a user's objects.
  package func prepare(rules: String) async throws {
    let listing = try await call("GET", query: "list-type=2&max-keys=1", allowing: "NoSuchBucket")
    if listing.status == 404 {
      let place = "<LocationConstraint>\(client.region)</LocationConstraint>"
      let body = client.region == "us-east-1" ? "" : "<CreateBucketConfiguration>\(place)</CreateBucketConfiguration>"
      try await send("PUT", xml: body, allowing: "BucketAlreadyOwnedByYou")
    }
    guard !rules.isEmpty, XMLText(listing.body).element("Contents") == nil,
      try await call("GET", query: "lifecycle=", allowing: "NoSuchLifecycleConfiguration").status == 404
    else { return }
    let opening = #"<LifecycleConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/">"#
    try await send("PUT", query: "lifecycle=", xml: "\(opening)\(rules)</LifecycleConfiguration>")
  }

  /// - Parameter sha256: of the bytes, in hexadecimal digits, if the caller has it anyway.
  package func put(_ bytes: [UInt8], at key: String, type: String, sha256: String? = nil) async throws {
    let checksum = sha256.map { (S3Connection.hashHeader, $0) } ?? Self.checksum(of: bytes)
    try await call("PUT", key, headers: [("Content-Type", type), checksum], body: bytes)
  }

  /// - Parameter tag: fails the call if the object has another entity tag.
  package func get(_ key: String, _ range: Range<Int>, ifTag tag: String? = nil) async throws -> [UInt8] {
    var bytes: [UInt8] = []
    for start in stride(from: range.lowerBound, to: range.upperBound, by: Self.pieceBytesMax) {
      let count = min(Self.pieceBytesMax, range.upperBound - start)
      let headers = [("Range", "bytes=\(start)-\(start + count - 1)")] + (tag.map { [("If-Match", "\"\($0)\"")] } ?? [])
      let piece = try await call("GET", key, headers: headers).body
      guard piece.count == count else {
        throw Failure(code: nil, description: "an object in s3://\(name) has another size than expected")
      }
      if count == range.count { return piece }
      bytes.reserveCapacity(range.count)
      bytes += piece
    }
    return bytes
  }

  /// One page, with whole keys. `isLast` is false if more keys follow.
  package func list(_ prefix: String, after key: String = "", limit: Int = 1_000) async throws -> (
    objects: [StoredObject], isLast: Bool
  ) {
    let start = key.isEmpty ? "" : "&start-after=\(PercentText.encoded(key))"
    let query = "encoding-type=url&list-type=2&max-keys=\(limit)&prefix=\(PercentText.encoded(prefix))\(start)"
    guard let page = S3Listing(try await call("GET", query: query).body, without: "") else {
      throw Failure(code: nil, description: "the listing of s3://\(name) is not whole")
    }
    return (page.objects, page.nextToken == nil)
  }

  package func visit(_ prefix: String, _ body: (StoredObject) async throws -> Void) async throws {
    var last = ""
    while true {
      let (objects, isLast) = try await list(prefix, after: last)
      for object in objects { try await body(object) }
      if isLast { return }
      last = objects.last?.name ?? last
    }
  }

  package func delete(_ key: String) async throws { try await call("DELETE", key) }

  /// Returns false if the object is not archived, or a restore has begun before.
  @discardableResult package func restore(_ key: String, days: Int) async throws -> Bool {
    let request = "<RestoreRequest><Days>\(days)</Days></RestoreRequest>"
    do { return try await send("POST", key, query: "restore=", xml: request).status == 202 } catch let error as Failure
    {
      guard error.code == "RestoreAlreadyInProgress" || error.code == "InvalidObjectState" else { throw error }
      return false
    }
  }

  private static func checksum(of bytes: [UInt8]) -> (String, String) {
    ("Content-MD5", String(decoding: Base64.encode(MD5Digest.hash(bytes)), as: UTF8.self))
  }

  @discardableResult
  private func send(
    _ method: String, _ key: String? = nil, query: String? = nil, xml: String, allowing: String = ""
  ) async throws -> HTTPResponse {
    let body = Array(xml.utf8)
    let headers = body.isEmpty ? [] : [("Content-Type", "application/xml"), Self.checksum(of: body)]
    return try await call(method, key, query: query, headers: headers, body: body, allowing: allowing)
  }

  /// No failure names the key, which may name a patient.
  @discardableResult
  private func call(
    _ method: String, _ key: String? = nil, query: String? = nil, headers: [(String, String)] = [], body: [UInt8] = [],
    allowing: String = ""
  ) async throws -> HTTPResponse {
    let path = "/\(name)" + (key.map { "/\(PercentText.encoded($0, keepingSlashes: true))" } ?? "")
    let request = HTTPRequest(method, path + (query.map { "?\($0)" } ?? ""), headers: headers, body: body)
    let response: HTTPResponse
    do { response = try await client.send(request) } catch { throw Failure(code: nil, description: "\(error)") }
    if response.status < 300 || response.s3Code == allowing { return response }
    let cause = response.s3Code?.printable ?? "no S3 answer"
    throw Failure(code: response.s3Code, description: "\(method) s3://\(name): \(cause) (HTTP \(response.status))")
  }
}
