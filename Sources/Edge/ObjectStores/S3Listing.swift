internal import Client
internal import Environment
internal import Glibc

/// One answer of ListObjectsV2.
struct S3Listing {
  private(set) var objects: [StoredObject] = []
  /// Nil on the last page.
  let nextToken: String?

  /// Nil unless the body is a whole listing: a page that is not understood must never pass for an empty one.
  init?(_ body: [UInt8], without prefix: String) {
    let page: XMLText = XMLText(body)
    guard page.position(of: "</ListBucketResult>") != nil else { return nil }
    nextToken = page.element("NextContinuationToken")?.text
    guard nextToken != nil || page.element("IsTruncated")?.text != "true" else { return nil }
    let isEncoded: Bool = page.element("EncodingType")?.text == "url"
    for entry: XMLText in page.elements("Contents") {
      guard let key: String = entry.element("Key")?.text,
        let size: UInt64 = entry.element("Size").flatMap({ UInt64($0.text) }),
        let time: SigningTime = entry.element("LastModified").flatMap({ SigningTime(iso8601: $0.text) })
      else { return nil }
      let name: String = String(
        decoding: (isEncoded ? PercentText.decoded(key) : key).utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
      let tag: String? = entry.element("ETag")?.text.filter { $0 != "\"" }
      objects.append(
        StoredObject(name: name, sizeBytes: size, writtenAtMs: UInt64(time.secondsSince1970) * 1_000, tag: tag))
    }
  }
}

/// As much of XML as S3's answers need: elements without attributes, and the predefined entities.
struct XMLText {
  private let bytes: [UInt8]

  init(_ bytes: [UInt8]) { self.bytes = bytes }

  var text: String {
    var text: String = String(decoding: bytes, as: UTF8.self)
    guard position(of: "&") != nil else { return text }
    for (entity, sign) in [
      ("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#34;", "\""), ("&apos;", "'"), ("&amp;", "&"),
    ] {
      text = text.split(separator: entity, omittingEmptySubsequences: false).joined(separator: sign)
    }
    return text
  }

  func element(_ name: String) -> XMLText? { elements(name).first }

  func elements(_ name: String) -> [XMLText] {
    var found: [XMLText] = []
    var next: Int = 0
    while let start: Int = position(of: "<\(name)>", from: next), let end: Int = position(of: "</\(name)>", from: start)
    {
      found.append(XMLText(Array(bytes[(start + name.utf8.count + 2)..<end])))
      next = end
    }
    return found
  }

  func position(of wanted: String, from start: Int = 0) -> Int? {
    let count: Int = wanted.utf8.count
    return bytes.withUnsafeBytes { (raw: UnsafeRawBufferPointer) -> Int? in
      wanted.withCString { (sought: UnsafePointer<CChar>) -> Int? in
        guard let base: UnsafeRawPointer = raw.baseAddress else { return nil }
        var next: Int = start
        while next + count <= raw.count, let hit = memchr(base + next, Int32(sought[0]), raw.count - count - next + 1) {
          if memcmp(hit, sought, count) == 0 { return UnsafeRawPointer(hit) - base }
          next = UnsafeRawPointer(hit) - base + 1
        }
        return nil
      }
    }
  }
}

/// Percent-encoding as signatures need it: every byte but the unreserved ones of RFC 3986.
enum PercentText {
  static func digits(_ byte: UInt8) -> String { (byte < 16 ? "0" : "") + String(byte, radix: 16, uppercase: true) }

  static func encoded(_ text: String, keepingSlashes: Bool = false) -> String {
    let kept: [UInt8] = Array((keepingSlashes ? "-._~/" : "-._~").utf8)
    return text.utf8.map { (byte: UInt8) -> String in
      let isKept: Bool = byte < 128 && isalnum(Int32(byte)) != 0 || kept.contains(byte)
      return isKept ? String(Unicode.Scalar(byte)) : "%" + digits(byte)
    }.joined()
  }

  /// S3 writes a space as `+`.
  static func decoded(_ text: String) -> String {
    guard strpbrk(text, "%+") != nil else { return text }
    var (rest, bytes): (ArraySlice<UInt8>, [UInt8]) = (Array(text.utf8)[...], [])
    while let byte: UInt8 = rest.popFirst() {
      if byte == UInt8(ascii: "%"), let value: UInt8 = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16)
      {
        bytes.append(value)
        rest = rest.dropFirst(2)
      } else {
        bytes.append(byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}
