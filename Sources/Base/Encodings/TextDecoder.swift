/// Why a file is no text, and what to do. It quotes nothing of the file.
package struct TextFault: Error, Equatable {
  /// Counted from 1; nil if the fault is the whole file's.
  package var line: Int?
  package var cause: String
  package var remedy: String?

  package var message: String { remedy.map { "\(cause); \($0)" } ?? cause }
}

/// Turns a file into UTF-8 without a byte-order mark, piece by piece. The file is what its mark or the user says, and
/// otherwise UTF-8. Nothing is guessed.
package struct TextDecoder {
  /// Enough for each mark and each of ``otherFormats``.
  private static let startBytes = 4
  private static let otherFormats: [(start: [UInt8], cause: String, remedy: String)] = [
    ([0x1F, 0x8B], "is compressed with gzip", "unpack it, or give an import the InputCompressionType GZIP"),
    (
      [0x28, 0xB5, 0x2F, 0xFD], "is compressed with zstd", "unpack it, or give an import the InputCompressionType ZSTD"
    ),
    ([0x50, 0x4B, 0x03, 0x04], "is a spreadsheet or a ZIP archive", "export it as text, such as CSV, or unpack it"),
    ([0xD0, 0xCF, 0x11, 0xE0], "is a spreadsheet", "export it as text, such as CSV"),
    ([0xE0, 0x01, 0x00, 0xEA], "is binary Ion", "write it as Ion text"),
  ]
  /// CR and LF that were appended to UTF-16 as single bytes read as this. Unicode has no such character.
  private static let appendedLineEnd = Array("\u{0A0D}".utf8)

  /// The first byte of the control characters U+0080 to U+009F.
  private static let controlLead: UInt8 = 0xC2
  /// Without a mark, these names leave the order of bytes open.
  private static let namesWithoutOrder = ["utf-16", "utf16", "utf-32", "utf32", "ucs-2", "unicode"]

  private var choice: EncodingChoice
  private var start: [UInt8] = []
  private var converter: UTF8Converter?
  private var line = 1
  private var previous: UInt8 = 0
  /// Once it is set, the text has ended.
  package private(set) var fault: TextFault?

  package init(_ choice: EncodingChoice) { self.choice = choice }

  /// The text of a whole file.
  package static func text(of file: [UInt8], _ choice: EncodingChoice) throws(TextFault) -> String {
    var decoder = TextDecoder(choice)
    let text = decoder.decode(file, isLast: true)
    if let fault = decoder.fault { throw fault }
    if decoder.choice.isShared, text != file, isUTF8BeyondASCII(file) {
      throw TextFault(
        cause: "the file looks like UTF-8 and not like \(decoder.encoding)",
        remedy: "name the encoding of each file in its path, as in visits.encoding=utf-8.csv")
    }
    return String(decoding: text, as: UTF8.self)
  }

  private static func isUTF8BeyondASCII(_ file: [UInt8]) -> Bool {
    file.contains { $0 >= 0x80 } && String(validating: file, as: UTF8.self) != nil
  }

  /// The text that this piece completes, up to a ``fault``. It may be empty.
  package mutating func decode(_ piece: [UInt8], isLast: Bool) -> [UInt8] {
    guard fault == nil else { return [] }
    let bytes = converter == nil ? begin(piece, isLast: isLast) : piece
    guard let (text, isValid) = converter?.convert(bytes, isLast: isLast) else { return [] }
    let end = countLines(in: text)
    if end == text.count, isValid { return text }
    refuse(at: text.dropFirst(end).first)
    return Array(text[..<end])
  }

  private var encoding: String { choice.name ?? "UTF-8" }

  /// Opens the converter once the file's start is there, and returns the bytes after the mark.
  private mutating func begin(_ piece: [UInt8], isLast: Bool) -> [UInt8] {
    start += piece
    guard start.count >= Self.startBytes || isLast else { return [] }
    defer { start = [] }
    if let other = Self.otherFormats.first(where: { start.starts(with: $0.start) }) {
      fault = TextFault(cause: "the file \(other.cause)", remedy: other.remedy)
      return []
    }
    let mark = ByteOrderMark.at(startOf: start)
    if let mark { choice = EncodingChoice(mark.encoding, namedWith: nil) }
    guard !Self.namesWithoutOrder.contains(encoding.lowercased()) else {
      fault = TextFault(cause: "the file has no byte-order mark, so name the order too, as in utf-16le or utf-16be")
      return []
    }
    converter = UTF8Converter(from: encoding)
    if converter == nil { fault = EncodingChoice.fault(of: encoding) }
    return Array(start.dropFirst(mark?.bytes.count ?? 0))
  }

  /// Stops at the first character that iconv lets pass but no text has, and returns where it stopped.
  private mutating func countLines(in text: [UInt8]) -> Int {
    let isUTF16 = encoding == "UTF-16LE"
    let isUnicode = encoding.lowercased().hasPrefix("utf")
    for (index, byte) in text.enumerated() {
      // ISO 8859 has control characters where Windows has letters, such as Š and €.
      let isControl = !isUnicode && byte == Self.controlLead && text[index + 1] < 0xA0
      let isBeyondUnicode = byte > 0xF4 || byte == 0xF4 && text[index + 1] >= 0x90
      let isAppended = isUTF16 && byte == 0xE0 && text[index...].starts(with: Self.appendedLineEnd)
      if byte == 0 || isControl || isBeyondUnicode || isAppended { return index }
      if byte == 0x0D || byte == 0x0A && previous != 0x0D { line += 1 }
      previous = byte
    }
    return text.count
  }

  /// - Parameter byte: the one at which the text stops; nil if iconv stopped.
  private mutating func refuse(at byte: UInt8?) {
    let naming = choice.advice.map {
      ", or name its encoding (such as windows-1250, windows-1252, cp932 or utf-16le) with \($0)"
    }
    let remedy = "save the file as UTF-8\(naming ?? "")"
    let zeroByte = "the text has a zero byte"
    fault =
      switch byte {
      case 0 where line > 1:
        TextFault(
          line: line, cause: "\(zeroByte), as damaged files and those of PowerShell's >> do", remedy: "write it again")
      case 0: TextFault(line: line, cause: "\(zeroByte), as UTF-16 without a byte-order mark does", remedy: remedy)
      default: TextFault(line: line, cause: "the text is not \(encoding)", remedy: remedy)
      }
  }
}
