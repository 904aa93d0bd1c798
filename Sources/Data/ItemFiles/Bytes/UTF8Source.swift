/// A text file as UTF-8 without a byte-order mark. Spreadsheets and PowerShell also write UTF-16.
final class UTF8Source: ByteSource {
  static let utf8Mark: [UInt8] = [0xEF, 0xBB, 0xBF]
  /// How files begin that are no text, and what to do with them.
  private static let others: [(start: [UInt8], cause: String)] = [
    (Compression.gzip.mark, "is compressed with gzip; set InputCompressionType to GZIP"),
    (Compression.zstd.mark, "is compressed with zstd; set InputCompressionType to ZSTD"),
    ([0x50, 0x4B, 0x03, 0x04], "is a spreadsheet or a ZIP archive; save or unpack it as CSV"),
    ([0xD0, 0xCF, 0x11, 0xE0], "is a spreadsheet; save it as CSV"),
    ([0xE0, 0x01, 0x00, 0xEA], "is binary Ion; write it as Ion text"),
    ([0xFF, 0xFE, 0, 0], "is UTF-32; save it as UTF-8"), ([0, 0, 0xFE, 0xFF], "is UTF-32; save it as UTF-8"),
  ]

  private let source: any ByteSource
  private var hasBegun: Bool = false
  private var hasUTF8Mark = false
  /// Nil unless the file is UTF-16.
  private var isBigEndian: Bool?
  /// Bytes of a UTF-16 character that the next piece completes.
  private var rest: [UInt8] = []

  init(_ source: any ByteSource) { self.source = source }

  /// Known after the first read.
  var declaresEncoding: Bool { hasUTF8Mark || isBigEndian != nil }

  func read() throws -> [UInt8] {
    var piece: [UInt8] = hasBegun ? try source.read() : try begin()
    guard let isBigEndian else { return piece }
    while !piece.isEmpty {
      let text: [UInt8] = try transcode(piece, isBigEndian)
      if !text.isEmpty { return text }
      piece = try source.read()
    }
    guard rest.isEmpty else { throw Self.badUTF16 }
    return []
  }

  private func begin() throws -> [UInt8] {
    hasBegun = true
    var start: [UInt8] = []
    while start.count < 4, case let piece = try source.read(), !piece.isEmpty { start += piece }
    if let other = Self.others.first(where: { start.starts(with: $0.start) }) {
      throw FileFault("The file \(other.cause)")
    }
    hasUTF8Mark = start.starts(with: Self.utf8Mark)
    if hasUTF8Mark { return Array(start.dropFirst(3)) }
    guard start.count >= 2 else { return start }
    let hasMark: Bool = start.starts(with: [0xFE, 0xFF]) || start.starts(with: [0xFF, 0xFE])
    // Without a mark, the zero byte of the first character tells the order.
    if hasMark || (start[0] == 0) != (start[1] == 0) { isBigEndian = hasMark ? start[0] == 0xFE : start[0] == 0 }
    return hasMark ? Array(start.dropFirst(2)) : start
  }

  private func transcode(_ piece: [UInt8], _ isBigEndian: Bool) throws(FileFault) -> [UInt8] {
    rest += piece
    let high: Int = isBigEndian ? 0 : 1
    var units: [UInt16] = []
    for index: Int in 0..<rest.count / 2 {
      units.append(UInt16(rest[2 * index + high]) << 8 | UInt16(rest[2 * index + 1 - high]))
    }
    if let last: UInt16 = units.last, UTF16.isLeadSurrogate(last) { units.removeLast() }
    rest.removeFirst(2 * units.count)
    guard !units.contains(Self.narrowLineEnd) else {
      throw FileFault("The file begins as UTF-16, and lines in another encoding were appended; save it as UTF-8")
    }
    guard let text: String = String(validating: units, as: UTF16.self) else { throw Self.badUTF16 }
    return Array(text.utf8)
  }

  /// The bytes CR and LF, read as one little-endian unit. Unicode has no such character.
  private static let narrowLineEnd: UInt16 = 0x0A0D
  private static let badUTF16: FileFault = FileFault("The file begins as UTF-16 but is not valid; save it as UTF-8")
}
