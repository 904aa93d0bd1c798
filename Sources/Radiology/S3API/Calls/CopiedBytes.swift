internal import Bytes
internal import DocumentKit
internal import DocumentStore
internal import WebService

/// The source of a copy.
final class CopiedBytes: DocumentSource {
  let place: DocumentPlace
  let object: ObjectRecord
  let size: Int
  var chosen: RunningSum?
  private var md5 = RunningSum(.md5)
  private var reader: DocumentReader
  private var pending: ArraySlice<UInt8> = []

  /// - Parameter range: as `bytes=FIRST-LAST`.
  init(_ call: S3Call, range: String? = nil) async throws {
    let (path, version) = (call.request.headers["x-amz-copy-source"] ?? "").cut(at: "?")
    place = try S3Request.place(of: path)
    guard !place.key.isEmpty else { throw S3Error.argument("x-amz-copy-source takes BUCKET/KEY.") }
    try S3Call.check(version: version.isEmpty ? nil : version.cut(at: "=").1)
    try await call.pass.require("GetObject", on: place)
    object = try await call.object(at: place).0
    guard try Preconditions(headers: call.request.headers, prefix: "x-amz-copy-source-").wants(object) else {
      throw S3Error.precondition
    }
    guard object.isReadable else { throw S3Error.state(of: object) }
    var wanted = 0..<object.content.size
    if let (unit, bounds) = range?.cut(at: "=") {
      guard unit == "bytes", let first = Int(bounds.cut(at: "-").0), let last = Int(bounds.cut(at: "-").1),
        first <= last
      else { throw S3Error.argument("x-amz-copy-source-range takes bytes=FIRST-LAST.") }
      guard wanted.contains(last) else { throw S3Error.invalidRange }
      wanted = first..<last + 1
    }
    guard wanted.count <= SentBytes.bytesMax else { throw SentBytes.tooLarge }
    (size, reader) = (wanted.count, DocumentReader(wanted, of: object.content, at: place, in: call.documents))
  }

  func read(_ count: Int) async throws -> ArraySlice<UInt8> {
    while pending.count < count, let bytes = try await reader.next() {
      pending = pending.isEmpty ? bytes : (Array(pending) + Array(bytes))[...]
    }
    defer { pending = pending.dropFirst(count) }
    return pending.prefix(count)
  }

  func sum(_ bytes: ArraySlice<UInt8>) {
    md5.add(bytes)
    chosen?.add(bytes)
  }

  func finish(as content: DocumentContent) -> ObjectRecord {
    ObjectRecord(content, entityTag: md5.digest.hexadecimal, checksum: chosen?.checksum)
  }

  static func result(_ name: String, _ copy: ObjectRecord) -> XMLTree {
    XMLTree(name, ["LastModified": copy.modifiedText, "ETag": copy.quotedTag], copy.checksum?.xml ?? [])
  }
}
