/// Whether a CSV file is UTF-8, or Windows-1252 as western spreadsheets save "CSV". Its first line with a byte above 127
/// decides. If that line is text in both encodings, the lines after it decide. Text in a third encoding is refused.
struct CSVEncoding {
  /// The characters 0x80 to 0x9F of Windows-1252; 0 where it has none. Those above are Unicode's own.
  private static let signs: [UInt16] = [
    0x20AC, 0, 0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021, 0x02C6, 0x2030, 0x0160, 0x2039, 0x0152, 0, 0x017D, 0,
    0, 0x2018, 0x2019, 0x201C, 0x201D, 0x2022, 0x2013, 0x2014, 0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, 0, 0x017E,
    0x0178,
  ]
  /// Western words have few such bytes in a row. Cyrillic, Greek and Asian words have nothing else.
  private static let highRunMax: Int = 3

  private static let notText: String = "is not UTF-8 text"
  private static let unclear: String = "may be UTF-8 or Windows-1252 text, which give different letters"
  private static let foreign =
    "is not UTF-8 text, and the file's letters suggest another encoding than Windows-1252, such as Windows-1250 or Mac Roman"

  /// The file has a byte-order mark, or is UTF-16.
  var isDeclared = false
  private var isWindows: Bool?
  /// Whether a row in the other encoding was seen, as in files that were joined.
  private var isMixed: Bool = false
  /// The row that was the first to be read by a guess.
  private var guessedLine: Int?
  /// Whether a row was seen that can only be UTF-8.
  private var isSurelyUTF8 = false
  /// Of the lines up to ``spelledLine``.
  private var spelling = WesternSpelling()
  private var spelledLine = 0

  /// Names the encoding, if the bytes do not prove it.
  var notes: [String] {
    guard let guessedLine, isWindows == true || !isSurelyUTF8 && !isDeclared else { return [] }
    return [
      "the encoding was guessed as \(isWindows == true ? "Windows-1252" : "UTF-8"); check the letters from line "
        + "\(guessedLine) on, and if they are wrong, save the file as CSV UTF-8 and import it again"
    ]
  }

  /// Makes the cells UTF-8. Returns why that is not possible, as the predicate of a sentence about the row.
  ///
  /// - Parameter following: the lines after the row. They are looked at twice in a file, at most.
  mutating func convert(_ cells: inout [[UInt8]], line: Int, following: LineReader) throws -> String? {
    guard cells.contains(where: { $0.contains { $0 >= 0x80 } }) else {
      return !isDeclared && cells.contains(where: Self.isISO2022) ? "is ISO-2022 text" : nil
    }
    if cells.allSatisfy({ String(validating: $0, as: UTF8.self) != nil }) {
      if isSurelyUTF8, !isMixed { return nil }
      let reading: CSVReading = CSVReading(cells)
      if isWindows == nil {
        let shown: Bool? = reading == .utf8 ? false : try following.peek(for: Self.showsWindows)
        (isWindows, guessedLine) = (shown ?? false, shown == nil ? line : nil)
        isSurelyUTF8 = shown == false
      }
      if isWindows == false {
        if reading == .utf8 { isSurelyUTF8 = true }
        guard reading == .windows else { return nil }
        return isMixed ? Self.unclear : isSurelyUTF8 || isDeclared ? nil : Self.unclear + ", and has no byte-order mark"
      }
      if reading == .utf8 {
        isMixed = true
        return nil
      }
      guard reading == .windows, !isMixed else { return Self.unclear }
    }
    let converted = cells.compactMap(Self.fromWindows)
    guard converted.count == cells.count else { return Self.notText }
    guard isWindows != false else {
      isMixed = true
      return Self.notText + warning
    }
    try spell(converted, line: line, following: following)
    if spelling.isDoubtful || converted.contains(where: WesternSpelling.hasSignForLetter) {
      return Self.foreign + warning
    }
    (isWindows, guessedLine) = (true, guessedLine ?? line)
    cells = converted.map { Array(String(decoding: $0, as: UTF16.self).utf8) }
    return nil
  }

  private var warning: String { guessedLine.map { ", so rows from line \($0) on may have wrong letters" } ?? "" }

  /// The first row is judged together with the lines after it: most rows of another encoding look western by themselves.
  private mutating func spell(_ cells: [[UInt16]], line: Int, following: LineReader) throws {
    guard line > spelledLine, !spelling.isDoubtful else { return }
    for cell in cells { spelling.add(cell) }
    guard spelledLine == 0 else { return }
    spelledLine = line
    _ = try following.peek { next in
      if String(validating: next.bytes, as: UTF8.self) == nil { spelling.add(next.bytes.map(Self.character)) }
      spelledLine = next.number
      return nil
    }
  }

  /// Such text has only bytes below 128. An escape and `$` switch to Japanese, Chinese or Korean.
  private static func isISO2022(_ cell: [UInt8]) -> Bool {
    cell.indices.dropLast().contains { cell[$0] == 0x1B && cell[$0 + 1] == UInt8(ascii: "$") }
  }

  private static func character(_ byte: UInt8) -> UInt16 {
    (0x80..<0xA0).contains(byte) ? signs[Int(byte) - 0x80] : UInt16(byte)
  }

  /// Nil if the line does not tell the encoding.
  private static func showsWindows(_ line: Line) -> Bool? {
    guard line.bytes.contains(where: { $0 >= 0x80 }) else { return nil }
    guard String(validating: line.bytes, as: UTF8.self) != nil else {
      return fromWindows(line.bytes) == nil ? nil : true
    }
    return CSVReading([line.bytes]) == .utf8 ? false : nil
  }

  /// In Shift-JIS and Big5 a character is a high byte and a byte from 0x40. Their usual characters begin below 0xC0, where
  /// Windows-1252 has signs and few letters.
  private static func isDoubleByteWord(_ word: ArraySlice<UInt8>) -> Bool {
    guard word.count >= 4, word.count.isMultiple(of: 2) else { return false }
    let firsts: [UInt8] = stride(from: word.startIndex, to: word.endIndex, by: 2).map { word[$0] }
    return firsts.allSatisfy { $0 > 0x80 } && firsts.count { $0 < 0xC0 } >= 2
  }

  private static func fromWindows(_ cell: [UInt8]) -> [UInt16]? {
    guard !cell.split(whereSeparator: { $0 < 0x40 }).contains(where: isDoubleByteWord) else { return nil }
    var (units, run): ([UInt16], Int) = ([], 0)
    for byte: UInt8 in cell {
      // `€€€€` is a price class, and no word in any encoding.
      if byte != 0x80 || units.last != signs[0] { run = byte >= 0x80 ? run + 1 : 0 }
      let unit = character(byte)
      guard run <= highRunMax, unit != 0 else { return nil }
      units.append(unit)
    }
    return units
  }
}
