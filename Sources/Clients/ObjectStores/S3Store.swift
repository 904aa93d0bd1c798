internal import Bytes
internal import Client
internal import Digests
internal import Environment
internal import Items
internal import Settings
internal import Synchronization

/// The objects under a prefix of an S3 bucket. The bucket is named in the path, which all S3 services understand.
///
/// Source: PutObject, GetObject, ListObjectsV2 and DeleteObject in the Amazon S3 API reference.
final class S3Store: Bucket {
  /// What one request fetches of an object. The HTTP client refuses much larger answers.
  private static let pieceBytesMax: Int = 16 << 20
  private static let pageObjectsMax: Int = 1_000

  private let connection: S3Connection
  private let bucket: String
  private let prefix: String
  private let headers: [(name: String, value: String)]
  private let putHeaders: [(name: String, value: String)]

  init(
    _ connection: S3Connection, bucket: String, prefix: String = "", headers: [(name: String, value: String)] = [],
    putHeaders: [(name: String, value: String)] = []
  ) {
    self.connection = connection
    self.bucket = bucket
    self.prefix = prefix
    self.headers = headers
    self.putHeaders = putHeaders
  }

  func put(_ name: String, _ bytes: [UInt8]) throws(ObjectStoreError) {
    // A bucket with Object Lock takes no put without a checksum.
    let checksum = (name: "Content-MD5", value: String(decoding: Base64.encode(MD5Digest.hash(bytes)), as: UTF8.self))
    let plain = HTTPRequest("PUT", try path(of: name), headers: headers + putHeaders + [checksum], body: bytes)
    if !connection.lacksConditionalPuts.load(ordering: .relaxed) {
      var conditional = plain
      conditional.headers.append(("If-None-Match", "*"))
      let response = try connection.send(conditional)
      if response.status == 200 { return }
      guard response.status == 501 else { throw failure("write", name, response) }
    }
    // Two writers may both find the name free. But a name holds a checksum or a key ring's id, or belongs to one job.
    guard try list(prefix: name, after: nil, limit: 1).first?.name != name else {
      throw ObjectStoreError(.exists, "s3://\(bucket)/\(prefix)\(name) exists".printable)
    }
    let response = try connection.send(plain)
    guard response.status == 200 else { throw failure("write", name, response) }
    connection.lacksConditionalPuts.store(true, ordering: .relaxed)
  }

  func get(_ name: String) throws(ObjectStoreError) -> [UInt8] { try get(name, tag: nil, from: 0, count: Int.max) }

  func get(_ name: String, tag: String?, from offset: UInt64, count: Int) throws(ObjectStoreError) -> [UInt8] {
    var headers = headers
    if let tag { headers.append(("If-Match", "\"\(tag)\"")) }
    var bytes: [UInt8] = []
    while bytes.count < count {
      let (first, wanted): (UInt64, Int) = (offset + UInt64(bytes.count), min(count - bytes.count, Self.pieceBytesMax))
      let range: String = "bytes=\(first)-\(first + UInt64(wanted) - 1)"
      let response: HTTPResponse = try connection.send(
        HTTPRequest("GET", try path(of: name), headers: headers + [("Range", range)]))
      // A service may ignore the condition.
      if let tag, response.status == 412 || response.status < 300 && response.header("ETag")?.contains(tag) == false {
        throw ObjectStoreError(.notFound, "s3://\(bucket)/\(prefix)\(name) has changed".printable)
      }
      switch response.status {
      case 206: bytes += response.body
      // The range was ignored.
      case 200: return Array(response.body.dropFirst(Int(clamping: offset)).prefix(count))
      // The range begins at the object's end.
      case 416: return bytes
      default: throw failure("read", name, response)
      }
      if response.body.count < wanted { break }
    }
    return bytes
  }

  func list(prefix wanted: String, after: String?, limit: Int) throws(ObjectStoreError) -> [StoredObject] {
    var objects: [StoredObject] = []
    var position: String = after.map { "&start-after=\(PercentText.encoded(prefix + $0))" } ?? ""
    while objects.count < limit {
      let query: String =
        "list-type=2&encoding-type=url&max-keys=\(min(limit - objects.count, Self.pageObjectsMax))"
        + "&prefix=\(PercentText.encoded(prefix + wanted))\(position)"
      let response: HTTPResponse = try connection.send(HTTPRequest("GET", "/\(bucket)?\(query)", headers: headers))
      guard response.status == 200, let page: S3Listing = S3Listing(response.body, without: prefix) else {
        throw failure("list", wanted, response)
      }
      objects += page.objects
      guard let token: String = page.nextToken else { break }
      position = "&continuation-token=\(PercentText.encoded(token))"
    }
    return objects
  }

  func delete(_ name: String) throws(ObjectStoreError) {
    let response: HTTPResponse = try connection.send(HTTPRequest("DELETE", try path(of: name), headers: headers))
    if response.status == 204 || response.status == 200 { return }
    let error: ObjectStoreError = failure("delete", name, response)
    if error.kind != .notFound { throw error }
  }

  private func path(of name: String) throws(ObjectStoreError) -> String {
    // Others write names with two slashes in a row, and S3 takes them as they are. A proxy may resolve dots.
    _ = try ObjectName.parts(name.split(separator: "/").joined(separator: "/"))
    return "/\(bucket)/\(PercentText.encoded(prefix + name, keepingSlashes: true))"
  }

  private func failure(_ action: String, _ name: String, _ response: HTTPResponse) -> ObjectStoreError {
    // The service's message is left out, because it may quote the access key or the signed text.
    let code = response.s3Code
    let kind: ObjectStoreError.Kind =
      switch (response.status, code) {
      case (404, "NoSuchKey"): .notFound
      case (412, _): .exists
      default: response.isS3Outage ? .unavailable : .refused
      }
    let region: String = response.header("x-amz-bucket-region") ?? connection.service.region
    let advice: String = region == connection.service.region ? "" : "; the bucket is in the region \(region)"
    let text: String =
      "cannot \(action) s3://\(bucket)/\(prefix)\(name) at \(connection.service.endpoint): \(code ?? "no S3 answer") "
      + "(HTTP \(response.status))\(advice)"
    return ObjectStoreError(kind, text.printable, code: code?.printable)
  }
}
