/// The tokens of Ion text. Throws ``RecordFault`` for bad text, and passes on what the file's source throws.
///
/// Source: the Amazon Ion specification 1.0.
final class IonScanner {
  enum Token: Equatable {
    case sign(UInt8)
    /// A number, a keyword or a symbol without quotation marks.
    case word([UInt8])
    case symbol([UInt8])
    case string([UInt8])
    /// Base 64.
    case blob([UInt8])
    case end
  }

  static let marker: [UInt8] = Array("$ion_1_0".utf8)
  static let endsEarly: RecordFault = RecordFault("Malformed Ion: the record ends early")
  private static let signs: [UInt8] = Array("{}[],:".utf8)
  private static let escapes: [UInt8: UInt8] = Dictionary(
    uniqueKeysWithValues: zip("0abtnvfr\"'?\\/".utf8, [0, 7, 8, 9, 10, 11, 12, 13, 34, 39, 63, 92, 47]))

  private let lines: LineReader
  private var line: Line = Line(number: 0)
  private var position: Int = 0
  /// The bytes of the further lines of the record that is being read; nil between records.
  var recordBytes: Int?

  init(_ lines: LineReader) { self.lines = lines }

  var lineNumber: Int { line.number }

  func next() throws -> Token {
    guard let byte: UInt8 = try peek() else { return .end }
    if take("{{") { return .blob(try blob()) }
    if take("'''") { return .string(try longText()) }
    if take("\"") { return .string(try text(until: "\"")) }
    if take("'") { return .symbol(try text(until: "'")) }
    let start: Int = position
    position += 1
    if Self.signs.contains(byte) { return .sign(byte) }
    guard byte.isOfIonWord || byte == 0x2B || byte == 0x2D else { throw malformed("this sign has no meaning here") }
    position = line.bytes[position...].firstIndex { !$0.isOfIonWord && !"+-.".utf8.contains($0) } ?? line.bytes.count
    return .word(Array(line.bytes[start..<position]))
  }

  /// Skips blanks and comments, and then the text if it comes next.
  func skip(_ text: StaticString) throws -> Bool { try peek() != nil && take(text) }

  /// Goes to the next line that may begin a record.
  func recover() throws {
    (recordBytes, position) = (nil, line.bytes.count)
    while let next: Line = try lines.next() {
      if next.bytes.starts(with: Self.marker) || next.bytes.first == UInt8(ascii: "{") { return lines.giveBack([next]) }
    }
  }

  func malformed(_ what: String) -> RecordFault {
    RecordFault("Malformed Ion: \(what), at byte \(position) of line \(line.number)")
  }

  private func peek() throws -> UInt8? {
    while true {
      position = line.bytes[position...].firstIndex { !$0.isBlank } ?? line.bytes.count
      if position == line.bytes.count || take("//") {
        guard try nextLine() else { return nil }
      } else if take("/*") {
        while !take("*/") { if position < line.bytes.count { position += 1 } else { try goOn() } }
      } else {
        return line.bytes[position]
      }
    }
  }

  /// False at the end of the file. A line with the version marker ends a record that is still open.
  private func nextLine() throws -> Bool {
    position = line.bytes.count
    guard let next: Line = try lines.next() else { return false }
    if recordBytes != nil, next.bytes.starts(with: Self.marker) {
      lines.giveBack([next])
      throw Self.endsEarly
    }
    (line, position, recordBytes) = (next, 0, recordBytes.map { $0 + next.bytes.count + 1 })
    guard !next.isTooLong, recordBytes ?? 0 < FileLimits.recordBytesMax else { throw RecordFault.tooLong }
    return true
  }

  private func goOn() throws { if try !nextLine() { throw Self.endsEarly } }

  private func take(_ text: StaticString) -> Bool {
    let isNext: Bool = text.withUTF8Buffer { line.bytes[position...].starts(with: $0) }
    if isNext { position += text.utf8CodeUnitCount }
    return isNext
  }

  private func blob() throws -> [UInt8] {
    var digits: [UInt8] = []
    recordBytes = recordBytes ?? 0
    while !take("}}") {
      guard position < line.bytes.count else {
        try goOn()
        continue
      }
      if !line.bytes[position].isBlank { digits.append(line.bytes[position]) }
      position += 1
    }
    return digits
  }

  /// Long strings that follow each other are one.
  private func longText() throws -> [UInt8] {
    var whole: [UInt8] = []
    recordBytes = recordBytes ?? 0
    repeat { whole += try text(until: "'''") } while try skip("'''")
    return whole
  }

  private func text(until end: StaticString) throws -> [UInt8] {
    var bytes: [UInt8] = []
    while !take(end) {
      guard position < line.bytes.count else {
        guard end.utf8CodeUnitCount > 1 else { throw malformed("a quotation mark is not closed") }
        bytes.append(0x0A)
        try goOn()
        continue
      }
      position += 1
      if line.bytes[position - 1] == 0x5C { bytes += try escaped() } else { bytes.append(line.bytes[position - 1]) }
    }
    return bytes
  }

  /// What follows a backslash.
  private func escaped() throws -> [UInt8] {
    guard position < line.bytes.count else {
      recordBytes = recordBytes ?? 0
      try goOn()
      return []
    }
    if let byte: UInt8 = Self.escapes[line.bytes[position]] {
      position += 1
      return [byte]
    }
    var code: UInt32 = try hexadecimal(take("x") ? 2 : take("u") ? 4 : take("U") ? 8 : 0)
    if (0xD800..<0xDC00).contains(code), take("\\u"), case let low = try hexadecimal(4), (0xDC00..<0xE000).contains(low)
    {
      code = 0x10000 + ((code - 0xD800) << 10) + (low - 0xDC00)
    }
    guard let scalar: Unicode.Scalar = Unicode.Scalar(code) else { throw malformed("an escape is no character") }
    return Array(String(scalar).utf8)
  }

  private func hexadecimal(_ count: Int) throws(RecordFault) -> UInt32 {
    let digits: ArraySlice<UInt8> = line.bytes[position...].prefix(count)
    guard digits.count == count, let code: UInt32 = UInt32(String(decoding: digits, as: UTF8.self), radix: 16) else {
      throw malformed("an escape is not valid")
    }
    position += count
    return code
  }
}
