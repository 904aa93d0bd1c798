internal import Client
internal import DocumentKit
internal import DocumentStore
internal import WebService

/// One page of keys. Keys with the delimiter after the prefix are rolled up into folders.
struct KeyListing {
  static let entriesMax = 1_000

  let limit: Int
  private let call: S3Call
  private let prefix: String
  private let delimiter: String
  private let encoding: String?
  private var entries: [XMLTree] = []
  private var folders: [XMLTree] = []
  /// The last key or folder, or else the marker.
  private var last: String
  private var isTruncated = false

  init(_ call: S3Call, after marker: String?, limitedBy parameter: String = "max-keys") throws {
    let query = call.request.query
    (self.call, last) = (call, marker ?? "")
    (prefix, delimiter, encoding) = (query["prefix"] ?? "", query["delimiter"] ?? "", query["encoding-type"])
    limit = min(try call.request.number(parameter) ?? .max, Self.entriesMax)
    guard encoding ?? "url" == "url" else { throw S3Error.argument("encoding-type takes only url.") }
    guard max(prefix.utf8.count, last.utf8.count) <= S3Request.keyBytesMax else {
      throw S3Error.argument("A prefix or marker takes at most \(S3Request.keyBytesMax) bytes.")
    }
  }

  var count: Int { entries.count + folders.count }
  var nextMarker: String? { isTruncated ? last : nil }

  func shown(_ key: String?) -> String? {
    key.map { encoding == nil ? $0 : PercentText.encoded($0, keepingSlashes: true) }
  }

  /// Takes keys after the marker, in their order. Returns false if the page is full, or the key lacks the prefix.
  mutating func add(_ key: String, _ entry: @autoclosure () -> XMLTree) -> Bool {
    guard key.utf8.starts(with: prefix.utf8) else { return false }
    let folder = folder(of: key)
    if let folder, !last.precedes(folder) { return true }
    guard count < limit else {
      isTruncated = limit > 0
      return false
    }
    last = folder ?? key
    call.pass.rights.note(listed: last)
    if folder == nil {
      let entry = entry()
      entries.append(XMLTree(entry.name, ["Key": shown(key)], entry.children))
    } else {
      folders.append(XMLTree("CommonPrefixes", ["Prefix": shown(folder)]))
    }
    return true
  }

  /// Jumps over the keys of large folders, so the work does not grow with them.
  mutating func addObjects(_ entry: (ObjectRecord) -> XMLTree) async throws {
    try await call.bucket()
    var start = last.precedes(prefix) ? (key: prefix, isIncluded: true) : (key: last, isIncluded: false)
    var wanted = 100
    while true {
      let page = try await call.documents.catalogue.page(
        of: call.place.shelf, from: start.key, isIncluded: start.isIncluded, limit: min(wanted, limit + 1))
      guard page.rows.allSatisfy({ add($0.name, entry($0.value)) }), let end = page.last else { return }
      let jump = folder(of: end).flatMap(Self.firstKey(beyond:))
      (start, wanted) = ((jump ?? end, jump != nil), jump == nil ? min(wanted * 3, Self.entriesMax) : 20)
    }
  }

  func answer(_ name: String, _ fields: KeyValuePairs<String, (any CustomStringConvertible)?>) -> S3Answer {
    // Amazon's clients decode the prefix only for ListObjectsV2 and ListObjectVersions.
    let prefix =
      call.request.query["list-type"] == nil && call.request.query["versions"] == nil ? prefix : shown(prefix)
    let common = XMLTree(
      name,
      [
        "Prefix": prefix, "Delimiter": delimiter.isEmpty ? nil : shown(delimiter), "EncodingType": encoding,
        "IsTruncated": isTruncated,
      ], entries + folders)
    return S3Answer(XMLTree(name, fields, common.children))
  }

  private func folder(of key: String) -> String? {
    let bytes = Array(key.utf8)
    guard !delimiter.isEmpty, let found = bytes.dropFirst(prefix.utf8.count).firstRange(of: Array(delimiter.utf8))
    else { return nil }
    return String(decoding: bytes[..<found.upperBound], as: UTF8.self)
  }

  private static func firstKey(beyond folder: String) -> String? {
    var key = folder
    guard let next = Unicode.Scalar(key.unicodeScalars.removeLast().value + 1) else { return nil }
    key.unicodeScalars.append(next)
    return key.utf8.count <= S3Request.keyBytesMax ? key : nil
  }
}

extension String {
  /// The order of keys.
  func precedes(_ other: String) -> Bool { utf8.lexicographicallyPrecedes(other.utf8) }
}
