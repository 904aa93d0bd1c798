internal import Items

/// CSV as DynamoDB imports it: keys have their types, all other cells are strings, and an empty cell is no attribute.
final class CSVRecords: FileRecordReader {
  private static let advice: String = "save the file as CSV UTF-8"

  private let text: UTF8Source
  private let lines: LineReader
  private let layout: CSVLayout
  private var header: CSVHeader?
  private var frame: CSVFrame?
  private var columns: [(name: [UInt8], type: KeyType)] = []
  private var encoding: CSVEncoding = CSVEncoding()
  /// Lines up to this one were given back once. To give them back again could take quadratic time.
  private var lastReturned: Int = 0

  init(_ text: UTF8Source, _ layout: CSVLayout) {
    self.text = text
    lines = LineReader(text)
    self.layout = layout
  }

  var notes: [String] {
    encoding.notes + (header?.isPadded == true ? ["the header is padded, so blanks around cells were dropped"] : [])
      + (frame?.notes ?? [])
  }

  func next() throws -> FileRecord? {
    guard let header: CSVHeader = try header ?? begin() else { return nil }
    while let line: Line = try lines.next() {
      do {
        var cells: [[UInt8]] = try row(from: Self.withoutMarks(line), header)
        if cells.allSatisfy({ $0[...].trimmed.isEmpty }) { continue }
        let isQuoted = line.bytes.first == UInt8(ascii: "\"")
        if try frame?.admits(cells, line: line.number, isQuoted: isQuoted) == false { continue }
        guard !cells.contains(where: Self.isZeroFilled) else {
          throw RecordFault("The row has a run of zero bytes; the file is damaged, and rows may be missing here")
        }
        guard !Self.isUTF16(cells) else {
          throw RecordFault("The row has zero bytes as UTF-16 text has; save the whole file as CSV UTF-8")
        }
        if let cause: String = try encoding.convert(&cells, line: line.number, following: lines) {
          throw RecordFault("The row \(cause); \(Self.advice)")
        }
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
    if line.bytes.starts(with: UTF8Source.utf8Mark) { line.bytes.removeFirst(UTF8Source.utf8Mark.count) }
    if line.end.utf8CodeUnitCount == 0, line.bytes.last == 0x1A { line.bytes.removeLast() }
    return line
  }

  /// A crash or a broken download leaves blocks of zero bytes in a file.
  private static func isZeroFilled(_ cell: [UInt8]) -> Bool {
    var run: Int = 0
    for byte: UInt8 in cell {
      run = byte == 0 ? run + 1 : 0
      if run == FileLimits.zeroRunBytes { return true }
    }
    return false
  }

  /// PowerShell's `>>` appends UTF-16 to any file. Every second byte of such a row is zero.
  private static func isUTF16(_ cells: [[UInt8]]) -> Bool {
    var (zeros, all): (Int, Int) = (0, 0)
    for cell: [UInt8] in cells { (zeros, all) = (zeros + cell.count { $0 == 0 }, all + cell.count) }
    return zeros * 5 > all * 2 && !cells.contains { zip($0, $0.dropFirst()).contains { $0 == 0 && $1 == 0 } }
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
    encoding.isDeclared = text.declaresEncoding
    var names: [[UInt8]] = found.names
    lines.giveBack(first[found.lines.upperBound...])
    if !found.lines.isEmpty,
      let cause: String = try encoding.convert(&names, line: found.lines.lowerBound + 1, following: lines)
    {
      throw FileFault("The header \(cause); \(Self.advice)")
    }
    var seen: Set<[UInt8]> = []
    if let twice: Int = names.firstIndex(where: { !$0.isEmpty && !seen.insert($0).inserted }) {
      throw FileFault("Column \(twice + 1) of the header has the name of an earlier column")
    }
    if let name = frame?.firstName { names[0] = name }
    columns = names.map { ($0, layout.types[$0] ?? .string) }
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
      elements.append(AttributeMap.Element(name: columns[index].name, value: try value(cell, columns[index])))
    }
    return EncodedItem(AttributeMap(lastOf: elements))
  }

  private func value(_ cell: [UInt8], _ column: (name: [UInt8], type: KeyType)) throws(RecordFault) -> AttributeValue {
    var name: String { String(decoding: column.name, as: UTF8.self) }
    switch column.type {
    case .string: return .string(cell)
    case .binary:
      guard let bytes: [UInt8] = try? Base64.decode(Array(cell[...].trimmed)) else {
        throw RecordFault("The key \(name) is not base 64")
      }
      return .binary(bytes)
    case .number:
      // A request with a delimiter is read as DynamoDB reads it.
      guard layout.delimiter != nil || !CSVFrame.mayGroupThousands(cell[...].trimmed, separator: header?.separator)
      else {
        throw RecordFault(
          "The key \(name) has a point before three digits, which may group thousands in a file with semicolons; "
            + "remove the grouping, or give Delimiter if it is a decimal point")
      }
      do { return .number(try Number(parsing: Array(cell[...].trimmed))) } catch {
        guard case .notNumeric = error else { throw RecordFault("The key \(name): \(error.message)") }
        throw RecordFault("The key \(name) is not a number with only digits and a point, such as 1234.5")
      }
    }
  }
}
