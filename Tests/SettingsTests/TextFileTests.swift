import Foundation
import Settings
import Testing

private func bytes<Unit: FixedWidthInteger>(_ units: some Sequence<Unit>, isBigEndian: Bool) -> [UInt8] {
  units.flatMap { unit in withUnsafeBytes(of: isBigEndian ? unit.bigEndian : unit.littleEndian) { Array($0) } }
}

@Suite struct TextFileTests {
  private let text = "# Grüße 😀\r\nname: sink\n"

  private func read(_ bytes: [UInt8]) throws -> String {
    let path = try temporary("")
    try Data(bytes).write(to: URL(filePath: path))
    return try TextFile.text(path, bytesMax: 1_000, tooLarge: "so it is none")
  }

  private func refusal(_ bytes: [UInt8]) -> String? {
    do { _ = try read(bytes) } catch { return "\(error)" }
    return nil
  }

  @Test func utf8AndWhatAMarkDeclaresAreRead() throws {
    let mark = "\u{FEFF}"
    #expect(try read(Array(text.utf8)) == text)
    #expect(try read(Array((mark + text).utf8)) == text)
    for isBigEndian in [true, false] {
      #expect(try read(bytes((mark + text).utf16, isBigEndian: isBigEndian)) == text)
      #expect(try read(bytes((mark + text).unicodeScalars.map(\.value), isBigEndian: isBigEndian)) == text)
    }
    #expect(try read([]) == "")
  }

  @Test func settingsInUTF16AreRead() throws {
    let path = try temporary("")
    let text = "\u{FEFF}endpoint: http://h:1\r\nregion: r\r\ntable: t\r\npostgres: p\r\n"
    try Data(bytes(text.utf16, isBigEndian: false)).write(to: URL(filePath: path))
    #expect(try SinkSettings.load(path: path).table == "t")
  }

  @Test func whatIsNoTextSaysWhyAndWhatToDo() {
    let latin = refusal(Array("a: 1\nb: Gr".utf8) + [0xFC] + Array("n\n".utf8))
    #expect(latin?.contains(":2: the text is not UTF-8") == true && latin?.contains("save the file as UTF-8") == true)
    #expect(refusal([0x50, 0x4B, 3, 4, 0xFF])?.contains("export it as text") == true)
    #expect(refusal([0x1F, 0x8B, 8, 0, 0xFF])?.contains("unpack it") == true)
    #expect(refusal([0xFF, 0xFE, 0x41])?.contains("is not UTF-16LE") == true)
    #expect(refusal(Array(repeating: 65, count: 1_001))?.contains("larger than 1000 bytes, so it is none") == true)
  }
}
