import Encodings
import Testing

private func wide<Unit: FixedWidthInteger>(_ units: some Sequence<Unit>, isBigEndian: Bool = false) -> [UInt8] {
  units.flatMap { unit in withUnsafeBytes(of: isBigEndian ? unit.bigEndian : unit.littleEndian) { Array($0) } }
}

@Suite struct TextDecoderTests {
  /// `Březina` in Windows-1250, and `Bøezina` in Windows-1252.
  private let name: [UInt8] = [0x42, 0xF8, 0x65, 0x7A, 0x69, 0x6E, 0x61]

  /// The text, or `LINE: cause`. The size of the pieces must not matter.
  private func decoded(_ file: [UInt8], _ encoding: String? = nil, path: String = "") -> String {
    let results = [1, 2, 3, 1 << 20].map { size in
      var decoder = TextDecoder(EncodingChoice(path: path, or: encoding, namedWith: "--encoding"))
      var text: [UInt8] = []
      for start in stride(from: 0, to: file.count, by: size) {
        text += decoder.decode(Array(file[start...].prefix(size)), isLast: false)
      }
      text += decoder.decode([], isLast: true)
      return decoder.fault.map { "\($0.line ?? 0): \($0.message)" } ?? String(decoding: text, as: UTF8.self)
    }
    #expect(Set(results).count == 1)
    return results[0]
  }

  @Test(arguments: ["", "a", "Březina 😀\r\n山田"]) func aMarkTellsTheEncodingAndOverrulesTheUser(text: String) {
    let marked = "\u{FEFF}" + text
    #expect(decoded(Array(text.utf8)) == text)
    #expect(decoded(Array(marked.utf8), "windows-1250") == text)
    for isBigEndian in [false, true] {
      #expect(decoded(wide(marked.utf16, isBigEndian: isBigEndian), "windows-1250") == text)
      #expect(decoded(wide(marked.unicodeScalars.map(\.value), isBigEndian: isBigEndian)) == text)
    }
  }

  @Test func aFileIsWhatTheUserSays() {
    #expect(decoded(name, "windows-1250") == "Březina")
    #expect(decoded(name, "cp1252") == "Bøezina")
    #expect(decoded([0x8E, 0x52, 0x93, 0x63], "shift_jis") == "山田")
    #expect(decoded(wide("id".utf16), "utf-16le") == "id")
    // This converter holds each letter back, since an accent may follow.
    #expect(decoded(Array("Hanoi".utf8), "windows-1258") == "Hanoi")
  }

  @Test(arguments: ["a.encoding=cp1250.csv.gz", "encoding=cp1250/a.csv", "encoding=utf-8/a.encoding=cp1250.csv"])
  func thePathOverrulesAnOption(path: String) { #expect(decoded(name, "cp1252", path: path) == "Březina") }

  @Test(arguments: ["\n", "\r\n", "\r"]) func aRefusalHasTheLineAndTheRemedy(end: String) {
    let refusal = decoded(Array("id\(end)é\(end)".utf8) + name)
    #expect(refusal.hasPrefix("3: the text is not UTF-8") && refusal.hasSuffix("with --encoding"))
    #expect(!refusal.contains("ezina"))
  }

  /// A cut character, a surrogate, an overlong form, and two numbers beyond Unicode.
  @Test(
    arguments: [[0xC3], [0xED, 0xA0, 0x80], [0xC0, 0xAF], [0xF4, 0x90, 0x80, 0x80], [0xF8, 0x88, 0x80, 0x80, 0x80]]
      as [[UInt8]])
  func whatOnlyResemblesUTF8IsRefused(bytes: [UInt8]) {
    #expect(decoded(Array("id\n".utf8) + bytes).hasPrefix("2: the text is not UTF-8"))
  }

  @Test func aNameThatNearlyFitsIsRefused() {
    #expect(decoded([0x8A, 0x61], "windows-1250") == "Ša")
    #expect(decoded([0x8A, 0x61], "latin2").hasPrefix("1: the text is not latin2"))
    #expect(decoded(wide("id".utf16, isBigEndian: true), "UTF-16").contains("utf-16le or utf-16be"))
    #expect(decoded([0x8A], "cp1250", path: "a.encoding=latin2.csv").hasSuffix("in its path"))
  }

  @Test func anOptionThatWasMeantForAnotherFileGarblesNoUTF8() throws {
    func text(_ file: String, path: String) throws(TextFault) -> String {
      try TextDecoder.text(of: Array(file.utf8), EncodingChoice(path: path, or: "windows-1250"))
    }
    #expect(throws: TextFault.self) { try text("Müller", path: "a.csv") }
    #expect(try text("Miller", path: "a.csv") == "Miller")
    #expect(try text("Müller", path: "a.encoding=utf-8.csv") == "Müller")
  }

  @Test func utf16WithoutAMarkIsRefused() {
    #expect(decoded(wide("id\na".utf16)).hasPrefix("1: the text has a zero byte"))
    #expect(decoded(wide("id\na".utf16, isBigEndian: true), "cp1252").hasPrefix("1: the text has a zero byte"))
    #expect(decoded(Array("id\n".utf8) + wide("a\n".utf16)).hasPrefix("2: the text has a zero byte"))
  }

  @Test(arguments: ["b,22\r\n", "b,2\r\n", "b,2\r\nc,3\r\n"]) func linesThatWereAppendedToUTF16AreRefused(lines: String)
  {
    #expect(decoded(wide("\u{FEFF}id,x\r\n".utf16) + lines.utf8).hasPrefix("2: the text is not UTF-16LE"))
  }

  @Test(arguments: ["", "czech", "utf-8//IGNORE"]) func anUnknownNameIsRefused(encoding: String) {
    #expect(decoded(name, encoding).hasPrefix("0: the encoding '\(encoding)' is unknown"))
  }
}
