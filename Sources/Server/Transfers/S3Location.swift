internal import Backups
internal import DataAPI
internal import Environment
internal import Items
internal import Jobs
internal import ObjectStores
internal import Settings

/// A bucket and a prefix, as requests name them.
struct S3Location {
  var bucket: String?
  var owner: String?
  var prefix: String?
  var algorithm: String?
  var keyID: String?

  /// Skips members that it does not know.
  mutating func read(_ member: JSONName, _ reader: inout JSONReader, prefixName: StaticString = "S3KeyPrefix")
    throws(ItemError)
  {
    switch member {
    case "S3Bucket": bucket = try reader.readText()
    case "S3BucketOwner": owner = try reader.readText()
    case prefixName: prefix = try reader.readText()
    case "S3SseAlgorithm": algorithm = try reader.readText()
    case "S3SseKmsKeyId": keyID = try reader.readText()
    default: try reader.skipValue()
    }
  }

  /// - Parameter path: of the structure that holds these members, with its dot.
  func checkModel(_ violations: inout Violations, at path: String, needsBucket: Bool = true) {
    let pattern: String = "satisfy regular expression pattern: "
    violations.require(bucket != nil || !needsBucket, at: path + "s3Bucket")
    violations.checkLength(bucket, at: path + "s3Bucket", min: 0, max: 255)
    if let bucket, !BucketName.isValid(bucket) || bucket.utf8.count < 2 {
      violations.add(bucket, at: path + "s3Bucket", pattern + #"^[a-z0-9A-Z]+[\.\-\w]*[a-z0-9A-Z]+$"#)
    }
    if let owner, owner.utf8.count != 12 || !owner.allSatisfy({ $0.isASCII && $0.isNumber }) {
      violations.add(owner, at: path + "s3BucketOwner", pattern + "[0-9]{12}")
    }
    let isOfExport: Bool = path.isEmpty
    violations.checkLength(
      prefix, at: path + (isOfExport ? "s3Prefix" : "s3KeyPrefix"), min: isOfExport ? 1 : 0, max: 1_024)
    violations.check(algorithm, at: path + "s3SseAlgorithm", isOneOf: ModelEnums.encryptionType)
    violations.checkLength(keyID, at: path + "s3SseKmsKeyId", min: 1, max: 2_048)
    // It becomes the value of a header.
    if let keyID, !keyID.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) {
      violations.add(keyID, at: path + "s3SseKmsKeyId", pattern + "[!-~]+")
    }
  }

  func checkChoices() throws(APIError) {
    if keyID != nil, algorithm != "KMS" {
      throw .invalidRequest("KMS Key Id is not supported for this encryption type")
    }
    if parts.contains(".") || parts.contains("..") || prefix?.utf8.contains(0) == true {
      throw .invalidRequest("A prefix must not have '.' or '..' between slashes, or a zero byte")
    }
  }

  /// Where written files begin.
  var folder: String { (parts + ["AWSDynamoDB"]).map { "\($0)/" }.joined() }

  private var parts: [Substring] { prefix?.split(separator: "/") ?? [] }

  func open(in buckets: Buckets) throws(ObjectStoreError) -> any Bucket {
    var encryption: [(name: String, value: String)] = []
    if let algorithm { encryption.append(("x-amz-server-side-encryption", algorithm == "KMS" ? "aws:kms" : algorithm)) }
    if let keyID { encryption.append(("x-amz-server-side-encryption-aws-kms-key-id", keyID)) }
    // Gantry's own account is no account of S3.
    let expected: [(name: String, value: String)] =
      owner.flatMap { $0 == Service.account ? nil : [("x-amz-expected-bucket-owner", $0)] } ?? []
    return try buckets.bucket(bucket ?? "", headers: expected, putHeaders: encryption)
  }

  func write(to writer: inout JSONWriter) {
    writer.member("S3BucketOwner", owner ?? Service.account)
    writer.given("S3Bucket", bucket)
    writer.given("S3KeyPrefix", prefix)
  }
}

extension Violations {
  /// The service's model calls it optional, but only an export does without. SDKs always send one.
  mutating func checkToken(_ token: String?) {
    require(token != nil, at: "clientToken")
    guard let token, token.isEmpty || token.utf8.contains(UInt8(ascii: "$")) else { return }
    add(token, at: "clientToken", #"satisfy regular expression pattern: ^[^\$]+$"#)
  }
}

extension JobFailure {
  /// Runs a job's work. A bucket's refusal ends the job; a bucket that does not answer is waited for.
  static func catching(_ work: () throws -> Void) throws {
    do { try work() } catch let error as ObjectStoreError {
      guard error.kind != .unavailable else { throw JobSetback("\(error)", isOutage: true) }
      switch error.code {
      case "NoSuchBucket":
        throw JobFailure(code: "S3NoSuchBucket", message: "The specified bucket does not exist: \(error)")
      case let code?: throw JobFailure(code: "S3\(code)", message: "\(error)")
      case nil: throw JobFailure(code: "S3AccessDenied", message: "\(error)")
      }
    }
  }
}
