/// How a text file is encoded: UTF-8, UTF-16 or UTF-32, the encodings that YAML allows.
///
/// PowerShell's `>` and Notepad's "Unicode" write UTF-16. The byte-order mark at the beginning tells the encoding; without
/// one, the zero bytes around the first character do (YAML 1.2.2, section 5.2).
enum TextEncoding: Equatable {
  case utf8
  case utf16(isBigEndian: Bool)
  case utf32(isBigEndian: Bool)

  /// The text without its mark; nil where the bytes are not of the encoding that they begin with.
  static func text(of bytes: [UInt8]) -> String? {
    let (encoding, mark) = detect(bytes)
    let content = bytes[mark...]
    switch encoding {
    case .utf8: return String(validating: content, as: UTF8.self)
    case .utf16(let isBigEndian): return text(of: content, isBigEndian, as: UTF16.self)
    case .utf32(let isBigEndian): return text(of: content, isBigEndian, as: UTF32.self)
    }
  }

  /// The encoding, and how many bytes its mark takes.
  static func detect(_ bytes: [UInt8]) -> (encoding: TextEncoding, mark: Int) {
    // A mark of UTF-32 begins like one of UTF-16.
    let marks: [(bytes: [UInt8], encoding: TextEncoding)] = [
      ([0xEF, 0xBB, 0xBF], .utf8), ([0, 0, 0xFE, 0xFF], .utf32(isBigEndian: true)),
      ([0xFF, 0xFE, 0, 0], .utf32(isBigEndian: false)), ([0xFE, 0xFF], .utf16(isBigEndian: true)),
      ([0xFF, 0xFE], .utf16(isBigEndian: false)),
    ]
    if let found = marks.first(where: { bytes.starts(with: $0.bytes) }) { return (found.encoding, found.bytes.count) }
    let zeros = bytes.prefix(4).map { $0 == 0 }
    if zeros == [true, true, true, false] { return (.utf32(isBigEndian: true), 0) }
    if zeros == [false, true, true, true] { return (.utf32(isBigEndian: false), 0) }
    if zeros.starts(with: [true, false]) { return (.utf16(isBigEndian: true), 0) }
    if zeros.starts(with: [false, true]) { return (.utf16(isBigEndian: false), 0) }
    return (.utf8, 0)
  }

  /// Nil also where bytes are left over.
  private static func text<Encoding: Unicode.Encoding>(
    of bytes: ArraySlice<UInt8>, _ isBigEndian: Bool, as encoding: Encoding.Type
  ) -> String? {
    let size = Encoding.CodeUnit.bitWidth / 8
    guard bytes.count % size == 0 else { return nil }
    let units = stride(from: bytes.startIndex, to: bytes.endIndex, by: size).map { start in
      var unit: Encoding.CodeUnit = 0
      for place in 0..<size {
        let byte = bytes[start + (isBigEndian ? place : size - 1 - place)]
        unit = unit << 8 | Encoding.CodeUnit(truncatingIfNeeded: byte)
      }
      return unit
    }
    return String(validating: units, as: encoding)
  }

  // MARK: What is no text

  /// The first line that is not UTF-8, counted from 1; nil for other encodings and for files that have no lines.
  static func firstBadLine(of bytes: [UInt8]) -> Int? {
    guard detect(bytes).encoding == .utf8, archive(bytes) == nil else { return nil }
    let lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    return lines.firstIndex { String(validating: $0, as: UTF8.self) == nil }.map { $0 + 1 }
  }

  /// Why the bytes are no text, and what to do.
  static func refusal(of bytes: [UInt8]) -> String {
    if let archive = archive(bytes) { return "the file is \(archive)" }
    guard detect(bytes).encoding == .utf8 else {
      return "the file begins as UTF-16 or UTF-32 but is not valid in that encoding; save it as UTF-8"
    }
    return "the file is not UTF-8 text (Windows-1252 and Latin-1 are not); save it as UTF-8"
  }

  private static func archive(_ bytes: [UInt8]) -> String? {
    if bytes.starts(with: [0x50, 0x4B, 0x03, 0x04]) {
      return "a spreadsheet or an archive, not text; export it as text, such as CSV in UTF-8"
    }
    if bytes.starts(with: [0x1F, 0x8B]) { return "compressed; unpack it with gunzip" }
    return nil
  }
}
