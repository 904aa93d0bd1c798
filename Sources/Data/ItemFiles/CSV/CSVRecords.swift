internal import Encodings
internal import Items

/// CSV as DynamoDB imports it: keys have their types, all other cells are strings, and an empty cell is no attribute.
final class CSVRecords: FileRecordReader {
  private let lines: LineReader
  private let layout: CSVLayout
  private var header: CSVHeader?
  private var frame: CSVFrame?
  private var columns: [CSVColumn] = []
  /// Lines up to this one were given back once. To give them back again could take quadratic time.
  private var lastReturned: Int = 0

  init(_ text: any ByteSource, _ layout: CSVLayout) {
    lines = LineReader(text)
    self.layout = layout
  }

  var notes: [String] {
    (header?.isPadded == true ? ["the header is padded, so blanks around cells were dropped"] : [])
      + (frame?.notes ?? [])
  }

  func next() throws -> FileRecord? {
    guard let header: CSVHeader = try header ?? begin() else { return nil }
    while let line: Line = try lines.next() {
      do {
        let cells: [[UInt8]] = try row(from: Self.withoutMarks(line), header)
        if cells.allSatisfy({ $0[...].trimmed.isEmpty }) { continue }
        let isQuoted = line.bytes.first == UInt8(ascii: "\"")
        if try frame?.admits(cells, line: line.number, isQuoted: isQuoted) == false { continue }
        try frame?.check(cells, line: line.number, isQuoted: isQuoted)
        return FileRecord(line: line.number, item: try item(cells))
      } catch let fault as RecordFault {
        return FileRecord(line: line.number, fault)
      }
    }
    return nil
  }

  /// Files that were joined keep their byte-order marks, and the `copy` of Windows ends them with Ctrl-Z.
  private static func withoutMarks(_ line: Line) -> Line {
    var line: Line = line
    let mark = ByteOrderMark.utf8.bytes
    if line.bytes.starts(with: mark) { line.bytes.removeFirst(mark.count) }
    if line.end.utf8CodeUnitCount == 0, line.bytes.last == 0x1A { line.bytes.removeLast() }
    return line
  }

  /// Nil for an empty file.
  private func begin() throws -> CSVHeader? {
    var (first, size): ([Line], Int) = ([], 0)
    while first.count < FileLimits.headerLinesMax, size < FileLimits.recordBytesMax, let line: Line = try lines.next() {
      first.append(line)
      size += line.bytes.count
    }
    guard first.count == FileLimits.headerLinesMax || first.contains(where: { !$0.bytes.isEmpty || $0.isTooLong })
    else { return nil }
    let found: CSVHeader = try CSVHeader(first, layout)
    frame = try found.frame(first, layout)
    var names: [[UInt8]] = found.names
    lines.giveBack(first[found.lines.upperBound...])
    let line = found.lines.lowerBound + 1
    var seen: Set<[UInt8]> = []
    if let twice: Int = names.firstIndex(where: { !$0.isEmpty && !seen.insert($0).inserted }) {
      throw FileFault("Column \(twice + 1) of the header has the name of an earlier column", line: line)
    }
    if let name = frame?.firstName { names[0] = name }
    if let absent = layout.numbers.first(where: { !names.contains($0) }) {
      throw FileFault(
        "There is no column '\(String(decoding: absent, as: UTF8.self))', which 'numbers' lists", line: line)
    }
    columns = names.map { CSVColumn($0, layout, separator: found.separator) }
    header = found
    return found
  }

  /// After a stray quotation mark the following lines are read again, so that it costs only its own row.
  private func row(from first: Line, _ header: CSVHeader) throws -> [[UInt8]] {
    guard !first.isTooLong else { throw RecordFault.tooLong }
    var row: CSVCells = CSVCells(separator: header.separator, trims: header.isPadded)
    var (state, further, size): (CSVCells.State, [Line], Int) = (row.add(first), [], first.bytes.count)
    while state == .open, size < FileLimits.recordBytesMax, further.count < FileLimits.rowLinesMax,
      let line: Line = try lines.next()
    {
      further.append(line)
      size += line.bytes.count
      state = line.isTooLong ? .broken : row.add(line)
    }
    if state == .complete { return row.cells }
    let cause: String =
      state == .tooWide
      ? "The row has more than \(FileLimits.rowCellsMax) cells"
      : "Cell \(row.cells.count) has a quotation mark that is not closed, or not doubled (\"\")"
    guard let last: Line = further.last else { throw RecordFault(cause) }
    guard first.number >= lastReturned else { throw RecordFault("\(cause); lines up to \(last.number) were skipped") }
    lastReturned = last.number
    lines.giveBack(further)
    throw RecordFault(cause)
  }

  private func item(_ cells: [[UInt8]]) throws(RecordFault) -> EncodedItem {
    var elements: [AttributeMap.Element] = []
    elements.reserveCapacity(cells.count)
    for (index, cell) in cells.enumerated() where !cell.isEmpty {
      if index == 0, frame?.firstName != nil, cell[...].trimmed.isEmpty { continue }
      guard index < columns.count, !columns[index].name.isEmpty else {
        if cell[...].trimmed.isEmpty { continue }
        throw RecordFault(
          "Cell \(index + 1) has no column name in the header; name the column, or quote a value with the delimiter")
      }
      elements.append(AttributeMap.Element(name: columns[index].name, value: try columns[index].value(cell)))
    }
    return EncodedItem(AttributeMap(lastOf: elements))
  }
}
