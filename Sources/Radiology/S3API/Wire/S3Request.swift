internal import Bytes
internal import DocumentStore
internal import HTTPServer
internal import HTTPTypes

/// The head of a request. Keys are bytes: compare their `utf8`, because Swift takes two spellings of a letter as equal.
struct S3Request: Sendable {
  static let keyBytesMax = 1_024

  let head: HTTPTypes.HTTPRequest
  /// Bucket and key are empty if the request names none.
  let place: DocumentPlace
  let query: [String: String]
  /// With names in lower case. A presigned link has its `x-amz-` headers in the query.
  private(set) var headers: [String: String] = [:]
  /// Without the name of a bucket before it.
  private(set) var host: String

  /// - Parameter hosts: the server's names.
  init(_ head: HTTPTypes.HTTPRequest, hosts: [String]) throws {
    (self.head, host) = (head, head.authority ?? "")
    var (path, parameters) = (head.path ?? "").cut(at: "?")
    let name = HostPolicy.name(of: host)?.lowercased() ?? ""
    let own = ["s3.localhost", "localhost"] + hosts
    if !own.contains(name), let base = own.first(where: { name.hasSuffix(".\($0)") }) {
      (path, host) = ("/\(name.dropLast(base.count + 1))\(path)", base)
    }
    place = try Self.place(of: path)
    query = Dictionary(try Self.pairs(in: parameters)) { first, _ in first }
    for field in head.headerFields { headers.merge([field.name.canonicalName: field.value]) { "\($0),\($1)" } }
    for (name, value) in query where name.lowercased().hasPrefix("x-amz-") {
      headers.merge([name.lowercased(): value]) { header, _ in header }
    }
  }

  static func place(of path: String) throws -> DocumentPlace {
    let decoded = try unescaped(path)
    let (bucket, key) = (decoded.utf8.first == UInt8(ascii: "/") ? decoded.cut(at: "/").1 : decoded).cut(at: "/")
    guard key.utf8.count <= keyBytesMax else {
      throw S3Error(400, "KeyTooLongError", "A key takes at most \(keyBytesMax) bytes.")
    }
    guard bucket.utf8.count <= 255, key.isEmpty || !bucket.isEmpty else {
      throw S3Error(400, "InvalidBucketName", "The specified bucket is not valid.")
    }
    return DocumentPlace(bucket: bucket, key: key)
  }

  static func pairs(in query: String) throws -> [(String, String)] {
    try query.split(separator: "&").map {
      let (name, value) = String($0.map { $0 == "+" ? " " : $0 }).cut(at: "=")
      return (try unescaped(name), try unescaped(value))
    }
  }

  /// It refuses what is not UTF-8. A repair would give two keys one name.
  private static func unescaped(_ text: String) throws -> String {
    let invalid = S3Error(400, "InvalidURI", "The address must be percent-encoded UTF-8.")
    let pieces = Array(text.utf8).split(separator: UInt8(ascii: "%"), omittingEmptySubsequences: false)
    var bytes = Array(pieces[0])
    for piece in pieces.dropFirst() {
      guard piece.count >= 2, let byte = [UInt8](hexadecimal: piece.prefix(2)) else { throw invalid }
      bytes += byte + piece.dropFirst(2)
    }
    guard let text = String(validating: bytes, as: UTF8.self) else { throw invalid }
    return text
  }

  func number(_ parameter: String, in range: ClosedRange<Int> = 0...Int(Int32.max)) throws -> Int? {
    guard let text = query[parameter], !text.isEmpty else { return nil }
    guard let number = Int(text), range.contains(number) else {
      throw S3Error.argument("\(parameter) takes a whole number from \(range.lowerBound) to \(range.upperBound).")
    }
    return number
  }
}

extension String {
  /// The text before and after the first such ASCII character.
  func cut(at separator: Unicode.Scalar) -> (String, String) {
    let before = utf8.prefix { $0 != UInt8(ascii: separator) }
    return (String(decoding: before, as: UTF8.self), String(decoding: utf8.dropFirst(before.count + 1), as: UTF8.self))
  }
}
