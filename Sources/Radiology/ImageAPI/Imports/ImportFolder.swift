internal import Environment
internal import ImageStore
internal import ObjectStores
internal import WebService

/// The input or the output of a job, in the document store.
struct ImportFolder: Codable, Equatable, Sendable {
  /// The keys of a job's output must fit into 1,024 bytes.
  private static let uriBytesMax = 900

  let bucket: String
  /// Empty, or with a slash at its end.
  private(set) var prefix: String

  init(_ name: String, of request: BodyMembers, images: Images) throws {
    let uri = try request.text(name, bytesMax: Self.uriBytesMax)
    let pattern = #/s3://([a-z0-9][a-z0-9.\-]{1,61}[a-z0-9])(?:/(.*))?/#.matchingSemantics(.unicodeScalar)
    guard let match = uri.wholeMatch(of: pattern),
      !uri.split(separator: "/").contains(where: { $0 == "." || $0 == ".." })
    else { throw WebError.invalid("\(name) must be s3://BUCKET/FOLDER/, without the folders '.' and '..'.") }
    (bucket, prefix) = (String(match.1), String(match.2 ?? ""))
    if let last = prefix.utf8.last, last != UInt8(ascii: "/") { prefix += "/" }
    guard bucket != images.bucket.name else {
      throw WebError.invalid("\(name) names the bucket of the stored images. Choose another bucket.")
    }
  }

  var uri: String { "s3://\(bucket)/\(prefix)" }

  func subfolder(_ name: String) -> Self {
    var folder = self
    folder.prefix += "\(name)/"
    return folder
  }

  func bucket(beside images: Images) -> S3Bucket { S3Bucket(bucket, at: images.bucket.client) }
}

extension StoredObject {
  var isFolderMarker: Bool { sizeBytes == 0 && name.hasSuffix("/") }
}

extension S3Bucket.Failure {
  /// Waiting would not help a job.
  var isLasting: Bool { code == "NoSuchBucket" || code == "AccessDenied" }
}
