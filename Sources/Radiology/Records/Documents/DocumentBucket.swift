internal import Environment
package import Logging
internal import ObjectStores

/// The bucket that holds the bytes of the patients' documents.
package actor DocumentBucket {
  /// The steps of a lifecycle rule. Images take the same.
  package static let transitions = """
    <Transition><Days>30</Days><StorageClass>INTELLIGENT_TIERING</StorageClass></Transition>\
    <Transition><Days>90</Days><StorageClass>GLACIER_IR</StorageClass></Transition>\
    <Transition><Days>365</Days><StorageClass>DEEP_ARCHIVE</StorageClass></Transition>
    """
  /// Most reports are under 128 KiB. Those move only if the filter names a size.
  private static let rules = """
    <Rule><ID>intelligent-tiering</ID><Status>Enabled</Status>\
    <Filter><ObjectSizeGreaterThan>1</ObjectSizeGreaterThan></Filter>\(transitions)</Rule>\
    <Rule><ID>expire-temp-uploads</ID><Status>Enabled</Status><Filter><Prefix>temp/</Prefix></Filter>\
    <Expiration><Days>7</Days></Expiration></Rule>
    """

  let name: String
  private let bucket: S3Bucket
  private let logger: Logger?
  private var isPrepared = false

  package init(_ name: String, endpoint: String, region: String, logger: Logger? = nil) throws {
    self.logger = logger
    self.name = name
    bucket = S3Bucket(name, at: try S3Client(endpoint: endpoint, region: region))
  }

  package func prepare() async throws {
    if !isPrepared, let reason = try await bucket.prepare(rules: Self.rules) {
      logger?.warning("documents will not age", metadata: ["reason": "\(reason)"])
    }
    isPrepared = true
  }

  /// Whether an object is absent, although no rule deletes it.
  func hasLost(_ key: String) async throws -> Bool {
    do {
      if try await bucket.list(key, limit: 1).objects.first?.name == key { return false }
    } catch let failure as ObjectStoreError where failure.code == "NoSuchBucket" {
      return true
    }
    return try await !bucket.mayExpire(key)
  }

  /// Writes the file only if its object is lost or damaged. An intact or archived one keeps its tier, age and tags.
  func mend(_ file: DocumentFile, at key: String) async throws {
    do {
      if try await bucket.get(key, upTo: file.bytes.count + 1) == file.bytes { return }
    } catch let failure as ObjectStoreError {
      if failure.code == "InvalidObjectState" { return }
    }
    try await put(file, at: key)
  }

  func put(_ file: DocumentFile, at key: String) async throws {
    try await prepare()
    do { try await bucket.put(file.bytes, at: key, type: file.contentType) } catch let failure as ObjectStoreError {
      if failure.code == "NoSuchBucket" { isPrepared = false }
      throw failure
    }
  }
}
