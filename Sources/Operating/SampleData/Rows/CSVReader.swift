/// Takes a CSV text apart (RFC 4180), with any separator.
///
/// Spaces around a cell without quotation marks are no part of it. Lines end as they do on any system.
struct CSVReader {
  struct Record {
    /// Where it begins, counted from 1.
    var line: Int
    var cells: [[UInt8]]
    /// Whether it begins with a quotation mark.
    var isQuoted: Bool

    var isEmpty: Bool { cells.allSatisfy(\.isEmpty) }
  }

  private static let quote = UInt8(ascii: "\"")
  private static let lineFeed = UInt8(ascii: "\n")
  private static let carriageReturn = UInt8(ascii: "\r")

  private let text: [UInt8]
  private let separator: UInt8
  private var position = 0
  private var line = 1

  init(_ text: [UInt8], separator: UInt8) {
    self.text = text
    self.separator = separator
  }

  /// The next record, also an empty one; nil at the end.
  mutating func next() throws(RowError) -> Record? {
    guard position < text.count else { return nil }
    var record = Record(line: line, cells: [], isQuoted: isAt(Self.quote))
    while true {
      record.cells.append(try cell())
      guard position < text.count, text[position] == separator else { break }
      position += 1
    }
    endLine()
    return record
  }

  private mutating func cell() throws(RowError) -> [UInt8] {
    let start = position
    skipSpaces()
    if position < text.count, text[position] == Self.quote { return try quotedCell() }
    position = start
    while !isAtEndOfCell { position += 1 }
    return Self.trimmed(text[start..<position])
  }

  private mutating func quotedCell() throws(RowError) -> [UInt8] {
    let first = line
    var content: [UInt8] = []
    position += 1
    while position < text.count {
      let byte = text[position]
      position += 1
      if byte == Self.quote {
        guard position < text.count, text[position] == Self.quote else { return try endQuotedCell(content) }
        position += 1
      }
      if byte == Self.lineFeed || byte == Self.carriageReturn && !isAt(Self.lineFeed) { line += 1 }
      content.append(byte)
    }
    throw RowError(line: first, "a quotation mark opens a cell that nothing closes")
  }

  private mutating func endQuotedCell(_ content: [UInt8]) throws(RowError) -> [UInt8] {
    skipSpaces()
    guard isAtEndOfCell else {
      throw RowError(
        line: line, "a cell goes on after its closing quotation mark; marks within a cell are doubled (\"\")")
    }
    return content
  }

  private mutating func endLine() {
    guard position < text.count else { return }
    position += isAt(Self.carriageReturn) && position + 1 < text.count && text[position + 1] == Self.lineFeed ? 2 : 1
    line += 1
  }

  private mutating func skipSpaces() {
    while position < text.count, text[position] != separator, [0x20, 0x09].contains(text[position]) { position += 1 }
  }

  private func isAt(_ byte: UInt8) -> Bool { position < text.count && text[position] == byte }

  private var isAtEndOfCell: Bool {
    position >= text.count || text[position] == separator || isAt(Self.lineFeed) || isAt(Self.carriageReturn)
  }

  /// Without spaces, tabs and no-break spaces (C2 A0) at both ends.
  private static func trimmed(_ cell: ArraySlice<UInt8>) -> [UInt8] {
    var rest = cell
    while let first = rest.first {
      if first == 0x20 || first == 0x09 {
        rest = rest.dropFirst()
      } else if rest.starts(with: [0xC2, 0xA0]) {
        rest = rest.dropFirst(2)
      } else {
        break
      }
    }
    while let last = rest.last {
      if last == 0x20 || last == 0x09 {
        rest = rest.dropLast()
      } else if rest.suffix(2).elementsEqual([0xC2, 0xA0]) {
        rest = rest.dropLast(2)
      } else {
        break
      }
    }
    return Array(rest)
  }
}
