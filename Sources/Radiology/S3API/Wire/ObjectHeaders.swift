internal import Dates
internal import DocumentKit
internal import OS
internal import WebService

extension ObjectLabels {
  static let contentHeaders = [
    "cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires",
  ]
  private static let metadataStart = "x-amz-meta-"
  private static let metadataBytesMax = 2_048
  private static let bytesMax = 8_192

  init(_ request: S3Request) throws {
    self.init()
    var bytes: Int { headers.reduce(0) { $0 + $1.key.utf8.count + $1.value.utf8.count } }
    headers = request.headers.filter { $0.key.hasPrefix(Self.metadataStart) }
    guard bytes - headers.count * Self.metadataStart.count <= Self.metadataBytesMax else {
      throw S3Error(400, "MetadataTooLarge", "Metadata takes at most 2 KiB.")
    }
    for name in Self.contentHeaders { headers[name] = request.headers[name] }
    guard bytes <= Self.bytesMax else {
      throw S3Error(400, "RequestHeaderSectionTooLarge", "An object's headers take at most 8 KiB.")
    }
    let codings = headers["content-encoding"]?.split(separator: ",").filter { $0.trimmed != "aws-chunked" } ?? []
    headers["content-encoding"] = codings.isEmpty ? nil : codings.joined(separator: ",").trimmed
    tags = try TagSet.checked(WebHead.pairs(in: request.headers["x-amz-tagging"] ?? ""), countMax: TagSet.objectMax)
  }
}

extension StorageClass {
  static let advice = "The storage classes are \(names.joined(separator: ", "))."

  init(_ request: S3Request) throws {
    guard let tier = Self(rawValue: request.headers["x-amz-storage-class"] ?? Self.standard.rawValue) else {
      throw S3Error(400, "InvalidStorageClass", Self.advice)
    }
    self = tier
  }
}

extension ObjectRecord {
  var quotedTag: String { "\"\(entityTag)\"" }

  /// In whole seconds, as in the header.
  var modifiedText: String { EpochTime.text(ms: modifiedMs / 1_000 * 1_000) }

  /// For `GetObject` and `HeadObject`.
  var headers: [String: String] {
    var headers = labels.headers
    headers["content-type"] = headers["content-type"] ?? "binary/octet-stream"
    (headers["accept-ranges"], headers["last-modified"]) = ("bytes", CalendarTime(ms: modifiedMs).httpDate)
    if content.tier != .standard { headers["x-amz-storage-class"] = content.tier.rawValue }
    if !labels.tags.isEmpty { headers["x-amz-tagging-count"] = "\(labels.tags.count)" }
    if let endMs = restoredMs?.upperBound, endMs > EpochTime.nowMs {
      let done = "ongoing-request=\"false\", expiry-date=\"\(CalendarTime(ms: endMs).httpDate)\""
      headers["x-amz-restore"] = isReadable ? done : "ongoing-request=\"true\""
    }
    return headers
  }
}

enum TagSet {
  static let objectMax = 10
  static let bucketMax = 50

  static func read(_ parent: XMLTree?, countMax: Int) throws -> [String: String] {
    guard let parent else { throw S3Error.malformed("TagSet is missing.") }
    return try checked(parent.all("Tag").map { ($0["Key"]?.text ?? "", $0["Value"]?.text ?? "") }, countMax: countMax)
  }

  static func checked(_ pairs: [(String, String)], countMax: Int) throws -> [String: String] {
    let tags = Dictionary(pairs) { first, _ in first }
    guard tags.count == pairs.count, tags.count <= countMax,
      tags.allSatisfy({ (1...128).contains($0.utf16.count) && $1.utf16.count <= 256 })
    else {
      throw S3Error(
        400, "InvalidTag", "Tags take up to \(countMax) different keys of 1 to 128 characters, and values up to 256.")
    }
    return tags
  }

  static func xml(_ tags: [String: String]) -> XMLTree {
    let elements = tags.sorted { $0.key < $1.key }.map { XMLTree("Tag", ["Key": $0, "Value": $1]) }
    return XMLTree("Tagging", [:], [XMLTree("TagSet", [:], elements)])
  }
}
