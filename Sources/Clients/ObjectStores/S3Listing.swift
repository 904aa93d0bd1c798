internal import Bytes
internal import Client
internal import Environment

/// One answer of ListObjectsV2.
struct S3Listing {
  private(set) var objects: [StoredObject] = []
  /// Nil on the last page.
  let nextToken: String?

  /// Nil unless the body is a whole listing: a page that is not understood must never pass for an empty one.
  init?(_ body: [UInt8]) {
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
      let name = isEncoded ? PercentText.decoded(key) : key
      let tag: String? = entry.element("ETag")?.text.filter { $0 != "\"" }
      objects.append(
        StoredObject(
          name: name, sizeBytes: size, writtenAtMs: UInt64(time.secondsSince1970) * 1_000, tag: tag == "" ? nil : tag))
    }
  }
}

/// As much of XML as S3's answers need: elements without attributes, and the predefined entities.
package struct XMLText {
  private let bytes: [UInt8]

  package init(_ bytes: [UInt8]) { self.bytes = bytes }

  package var text: String {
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

  package func elements(_ name: String) -> [XMLText] {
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
    bytes.position(of: Array(wanted.utf8), from: start)
  }
}
