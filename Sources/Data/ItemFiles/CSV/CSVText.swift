/// The records of a CSV text that is in memory. Blanks around a cell without quotation marks are dropped.
package struct CSVText {
  package struct Record {
    /// Where it begins, counted from 1.
    package var line: Int
    package var cells: [[UInt8]]
    /// Whether it begins with a quotation mark.
    package var isQuoted: Bool
  }

  package struct Fault: Error {
    package var line: Int
    package var cause: String
  }

  private let lines: LineReader
  private let separator: UInt8

  package init(_ text: [UInt8], separator: UInt8) { (lines, self.separator) = (LineReader(text: text), separator) }

  /// The next record, also an empty one; nil at the end.
  package mutating func next() throws(Fault) -> Record? {
    guard let first = try? lines.next() else { return nil }
    var (row, line) = (CSVCells(separator: separator, trims: true), first)
    while true {
      switch line.isTooLong ? .tooWide : row.add(line) {
      case .complete:
        return Record(line: first.number, cells: row.cells, isQuoted: first.bytes.first == UInt8(ascii: "\""))
      case .tooWide: throw Fault(line: first.number, cause: "the row is too large for an item")
      case .broken:
        throw Fault(
          line: line.number,
          cause: "a cell goes on after its closing quotation mark; marks within a cell are doubled (\"\")")
      case .open:
        guard let further = try? lines.next() else {
          throw Fault(line: row.lastCellLine, cause: "a quotation mark opens a cell that nothing closes")
        }
        line = further
      }
    }
  }
}
