/// Takes the lines of one row apart (RFC 4180). A cell in quotation marks may go on in the next line.
struct CSVCells {
  enum State { case complete, open, broken, tooWide }

  private static let quote: UInt8 = UInt8(ascii: "\"")

  private let separator: UInt8
  /// Whether blanks around a cell without quotation marks are dropped.
  private let trims: Bool
  private(set) var cells: [[UInt8]] = []
  /// The line where the last cell begins.
  private(set) var lastCellLine = 0
  private var isInQuotes: Bool = false

  init(separator: UInt8, trims: Bool) {
    self.separator = separator
    self.trims = trims
  }

  mutating func add(_ line: Line) -> State {
    let text: [UInt8] = line.bytes
    var position: Int = 0
    while true {
      if !isInQuotes {
        lastCellLine = line.number
        begin(text, &position)
      }
      if isInQuotes {
        guard readQuoted(text, &position) else {
          line.end.withUTF8Buffer { cells[cells.count - 1] += $0 }
          return .open
        }
        position = skipBlanks(text, from: position)
      }
      if position == text.count { return .complete }
      guard text[position] == separator else { return .broken }
      guard cells.count < FileLimits.rowCellsMax else { return .tooWide }
      position += 1
    }
  }

  /// Reads a plain cell, or the opening mark of a quoted one.
  private mutating func begin(_ text: [UInt8], _ position: inout Int) {
    let first: Int = skipBlanks(text, from: position)
    if first < text.count, text[first] == Self.quote {
      (isInQuotes, position) = (true, first + 1)
      return cells.append([])
    }
    let end: Int = text[position...].firstIndex(of: separator) ?? text.count
    cells.append(Array(trims ? text[position..<end].trimmed : text[position..<end]))
    position = end
  }

  /// False if the line ends before the closing mark.
  private mutating func readQuoted(_ text: [UInt8], _ position: inout Int) -> Bool {
    while true {
      let end: Int = text[position...].firstIndex(of: Self.quote) ?? text.count
      cells[cells.count - 1] += text[position..<end]
      guard end < text.count else { return false }
      position = end + 1
      guard position < text.count, text[position] == Self.quote else { break }
      cells[cells.count - 1].append(Self.quote)
      position += 1
    }
    isInQuotes = false
    return true
  }

  private func skipBlanks(_ text: [UInt8], from start: Int) -> Int {
    text[start...].firstIndex { !$0.isBlank || $0 == separator } ?? text.count
  }
}

extension ArraySlice<UInt8> {
  /// Without spaces, tabs and no-break spaces (C2 A0) at both ends.
  var trimmed: ArraySlice<UInt8> {
    var rest: ArraySlice<UInt8> = self
    while let first: UInt8 = rest.first, first.isBlank || first == 0xC2 && rest.dropFirst().first == 0xA0 {
      rest = rest.dropFirst(first.isBlank ? 1 : 2)
    }
    while let last: UInt8 = rest.last, last.isBlank || last == 0xA0 && rest.dropLast().last == 0xC2 {
      rest = rest.dropLast(last.isBlank ? 1 : 2)
    }
    return rest
  }
}
