internal import Client
internal import Dates
internal import DocumentKit
internal import DocumentStore
internal import HTTPTypes
internal import HummingbirdCore
internal import ServiceKit
internal import WebService

/// A request that the gate has admitted.
struct S3Call {
  /// All buckets belong to one account.
  static let owner = XMLTree("Owner", ["ID": "gantry", "DisplayName": "gantry"])

  let request: S3Request
  let body: RequestBody
  let pass: GatePass
  let documents: Documents
  /// It has read the body up to the file.
  var formReader: FormReader?

  var place: DocumentPlace { request.place }
  var url: String { "\(documents.settings.web.scheme)://\(request.head.authority ?? "")\(request.web.path)" }
  var isDelete: Bool { request.head.method == .delete }
  var preconditions: Preconditions { Preconditions(headers: request.headers) }

  static func check(version: String?) throws {
    if let version, version != "null" { throw S3Error.argument("Buckets keep no versions. The only id is 'null'.") }
  }

  @discardableResult func bucket() async throws -> BucketRecord { try await documents.buckets.row(place.bucket).value }

  func object(at place: DocumentPlace) async throws -> (ObjectRecord, BucketRecord) {
    let documents = documents
    async let found = documents.object(at: place)
    let bucket = try await documents.buckets.row(place.bucket).value
    guard let object = try await found else {
      try await pass.requireListing(of: place)
      throw S3Error.noKey
    }
    return (object, bucket)
  }

  func changeObject(_ edit: (inout ObjectRecord) throws -> Void) async throws {
    try await bucket()
    try await documents.change(place) {
      guard var object = $0 else { throw S3Error.noKey }
      try edit(&object)
      $0 = object
    }
  }

  func bytes(required: RunningSum.Algorithm? = nil) throws -> SentBytes {
    try SentBytes(body, headers: request.headers, frames: pass.frames, required: required)
  }

  /// What both reads and writes tell of an object.
  func headers(of object: ObjectRecord, in bucket: BucketRecord?, withChecksum: Bool) -> [String: String] {
    var headers = withChecksum ? object.checksum?.headers ?? [:] : [:]
    headers["etag"] = object.quotedTag
    if object.content.isEncrypted { headers["x-amz-server-side-encryption"] = "AES256" }
    if documents.settings.archive != nil, !object.content.hasBackup { headers["x-gantry-backup"] = "pending" }
    if let (ms, rule) = bucket?.lifecycle?.expiry(of: place.key, object, documents.settings.day) {
      headers["x-amz-expiration"] =
        "expiry-date=\"\(CalendarTime(ms: ms).httpDate)\", rule-id=\"\(PercentText.encoded(rule))\""
    }
    return headers
  }
}
