package import Environment
package import ObjectStores
package import WebService

/// The input or the output of a job, in the document store.
package struct JobFolder: Codable, Equatable, Sendable {
  package let bucket: String
  /// Empty, or with a slash at its end.
  package private(set) var prefix: String

  /// - Parameter own: the bucket of the service, which no job may use.
  /// - Parameter bytesMax: the keys of the output must fit into 1,024 bytes.
  package init(_ name: String, of request: BodyMembers, beside own: S3Bucket, bytesMax: Int = 900) throws {
    let uri = try request.text(name, bytesMax: bytesMax)
    let pattern = #/s3://([a-z0-9][a-z0-9.\-]{1,61}[a-z0-9])(?:/(.*))?/#.matchingSemantics(.unicodeScalar)
    guard let match = uri.wholeMatch(of: pattern),
      !uri.split(separator: "/").contains(where: { $0 == "." || $0 == ".." })
    else { throw WebError.invalid("\(name) must be s3://BUCKET/FOLDER/, without the folders '.' and '..'.") }
    (bucket, prefix) = (String(match.1), String(match.2 ?? ""))
    if let last = prefix.utf8.last, last != UInt8(ascii: "/") { prefix += "/" }
    guard bucket != own.name else {
      throw WebError.invalid("\(name) names the service's own bucket. Choose another bucket.")
    }
  }

  package var uri: String { "s3://\(bucket)/\(prefix)" }

  package func subfolder(_ name: String) -> Self {
    var folder = self
    folder.prefix += "\(name)/"
    return folder
  }

  package func bucket(beside own: S3Bucket) -> S3Bucket { S3Bucket(bucket, at: own.client) }

  /// Other failures are left to the job.
  func requireBucket(beside own: S3Bucket) async throws {
    do { _ = try await bucket(beside: own).list(prefix, limit: 1) } catch let failure as ObjectStoreError {
      if failure.code == "NoSuchBucket" { throw WebError.invalid("The bucket \(bucket) does not exist.") }
    }
  }
}

extension StoredObject {
  package var isFolderMarker: Bool { sizeBytes == 0 && name.hasSuffix("/") }
}

extension ObjectStoreError {
  /// Waiting would not help a job.
  package var isLasting: Bool { code == "NoSuchBucket" || code == "AccessDenied" }

  /// Nil unless the file that a job reads is to blame.
  package var inputFault: WebError? {
    switch code {
    case "InvalidObjectState": .invalid("the file is archived; restore it, and import it again")
    case "BadDigest": .invalid("the file does not match its ETag; upload it again, and import it again")
    case "NoSuchKey": WebError(404, "ResourceNotFoundException", "the file was deleted during the job")
    case "AccessDenied": WebError(403, "AccessDeniedException", "the service may not read the file")
    default: nil
    }
  }
}
