/// The bytes with which a file declares that it is Unicode.
package struct ByteOrderMark: Sendable {
  package static let utf8 = ByteOrderMark(bytes: [0xEF, 0xBB, 0xBF], encoding: "UTF-8")
  /// A mark of UTF-32 begins like one of UTF-16, so it comes first.
  private static let all = [
    utf8, ByteOrderMark(bytes: [0xFF, 0xFE, 0, 0], encoding: "UTF-32LE"),
    ByteOrderMark(bytes: [0, 0, 0xFE, 0xFF], encoding: "UTF-32BE"),
    ByteOrderMark(bytes: [0xFF, 0xFE], encoding: "UTF-16LE"), ByteOrderMark(bytes: [0xFE, 0xFF], encoding: "UTF-16BE"),
  ]

  package let bytes: [UInt8]
  /// As iconv names it.
  package let encoding: String

  package static func at(startOf file: [UInt8]) -> ByteOrderMark? { all.first { file.starts(with: $0.bytes) } }
}
