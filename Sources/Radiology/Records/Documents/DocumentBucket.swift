internal import Bytes
internal import Client
internal import Digests
internal import Items
internal import ObjectStores

/// The bucket that holds the bytes of the patients' documents.
package actor DocumentBucket {
  struct Failure: Error, CustomStringConvertible {
    let description: String
  }

  package static let defaultName = "ris-documents"
  /// The coding system in TXA-2 of the forms that Gantry sends. A gateway without a store must not take them for reports.
  package static let ownCodes = "99GANTRY"
  /// Most reports are under 128 KiB. Those move only if the filter names a size.
  private static let rules = """
    <LifecycleConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/">\
    <Rule><ID>intelligent-tiering</ID><Status>Enabled</Status>\
    <Filter><ObjectSizeGreaterThan>1</ObjectSizeGreaterThan></Filter>\
    <Transition><Days>30</Days><StorageClass>INTELLIGENT_TIERING</StorageClass></Transition>\
    <Transition><Days>90</Days><StorageClass>GLACIER_IR</StorageClass></Transition>\
    <Transition><Days>365</Days><StorageClass>DEEP_ARCHIVE</StorageClass></Transition></Rule>\
    <Rule><ID>expire-temp-uploads</ID><Status>Enabled</Status><Filter><Prefix>temp/</Prefix></Filter>\
    <Expiration><Days>7</Days></Expiration></Rule></LifecycleConfiguration>
    """

  let name: String
  private let client: S3Client
  private var isPrepared = false

  package init(_ name: String, endpoint: String, region: String) throws {
    self.name = name
    client = try S3Client(endpoint: endpoint, region: region)
  }

  /// Makes the bucket. Only an empty one without rules gets ours: they would archive and delete a user's objects.
  package func prepare() async throws {
    if isPrepared { return }
    let listing = try await call("GET", "?list-type=2&max-keys=1", allowing: "NoSuchBucket")
    if listing.status == 404 {
      let place = "<LocationConstraint>\(client.region)</LocationConstraint>"
      let body = client.region == "us-east-1" ? "" : "<CreateBucketConfiguration>\(place)</CreateBucketConfiguration>"
      try await call("PUT", "", Array(body.utf8), allowing: "BucketAlreadyOwnedByYou")
    }
    if !String(decoding: listing.body, as: UTF8.self).contains("<Contents>"),
      try await call("GET", "?lifecycle=", allowing: "NoSuchLifecycleConfiguration").status == 404
    {
      try await call("PUT", "?lifecycle=", Array(Self.rules.utf8))
    }
    isPrepared = true
  }

  func put(_ file: DocumentFile, at key: String) async throws {
    try await prepare()
    try await call("PUT", "/\(PercentText.encoded(key, keepingSlashes: true))", file.bytes, type: file.contentType)
  }

  @discardableResult
  private func call(
    _ method: String, _ path: String, _ body: [UInt8] = [], type: String = "application/xml", allowing: String = ""
  ) async throws -> HTTPResponse {
    let checksum = String(decoding: Base64.encode(MD5Digest.hash(body)), as: UTF8.self)
    let headers = body.isEmpty ? [] : [("Content-Type", type), ("Content-MD5", checksum)]
    let response: HTTPResponse
    do { response = try await client.send(HTTPRequest(method, "/\(name)\(path)", headers: headers, body: body)) } catch
    {
      throw Failure(description: "\(error)")
    }
    if response.status == 200 || response.s3Code == allowing { return response }
    if response.status == 404 { isPrepared = false }
    let code = response.s3Code?.printable ?? "no S3 answer"
    throw Failure(description: "\(method) s3://\(name)\(path): \(code) (HTTP \(response.status))")
  }
}
