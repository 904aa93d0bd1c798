internal import Glibc

/// Percent-encoding as signatures need it: every byte but the unreserved ones of RFC 3986.
package enum PercentText {
  package static func digits(_ byte: UInt8) -> String {
    (byte < 16 ? "0" : "") + String(byte, radix: 16, uppercase: true)
  }

  package static func encoded(_ text: String, keepingSlashes: Bool = false) -> String {
    let kept: [UInt8] = Array((keepingSlashes ? "-._~/" : "-._~").utf8)
    return text.utf8.map { (byte: UInt8) -> String in
      let isKept: Bool = byte < 128 && isalnum(Int32(byte)) != 0 || kept.contains(byte)
      return isKept ? String(Unicode.Scalar(byte)) : "%" + digits(byte)
    }.joined()
  }

  /// S3 writes a space as `+`.
  package static func decoded(_ text: String) -> String {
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
