package import Items

/// What a request and a table say about CSV files.
package struct CSVLayout {
  /// Nil: found from the header.
  package var delimiter: UInt8?
  /// Nil: each file names its columns.
  package var names: [[UInt8]]?
  /// The table's key attributes. A header names them all.
  package var keys: [[UInt8]]
  /// Of the keys of the table and its indexes. Other columns are strings.
  package var types: [[UInt8]: KeyType]
  /// Further columns that hold numbers. A header names them all.
  package var numbers: [[UInt8]] = []

  package init(delimiter: UInt8? = nil, names: [[UInt8]]? = nil, keys: [[UInt8]] = [], types: [[UInt8]: KeyType] = [:])
  {
    self.delimiter = delimiter
    self.names = names
    self.keys = keys
    self.types = types
  }
}

/// The columns of one file. The header is the first row that names the table's keys, so a title above it does no harm. The
/// separator is the one with which that row is found.
struct CSVHeader {
  private static let separators: [UInt8] = Array(",;\t|".utf8)
  /// Bounds of the search for a misspelt key. Comparing letters is slow.
  private static let comparedCellsMax: Int = 1_000
  private static let comparedBytesMax: Int = 300

  let separator: UInt8
  /// Empty for a column without a name.
  let names: [[UInt8]]
  /// A header with blanks around its names shows that the file pads its cells.
  let isPadded: Bool
  /// Where it is, counted from 0. Empty if the request gave the names.
  let lines: Range<Int>

  /// - Parameter first: the first lines of the file.
  init(_ first: [Line], _ layout: CSVLayout) throws(FileFault) {
    let separators: [UInt8] = layout.delimiter.map { [$0] } ?? Self.separators
    if let names: [[UInt8]] = layout.names {
      separator = separators.first { Self.row(first[...], $0)?.cells.count == names.count } ?? separators[0]
      (self.names, isPadded, lines) = (names, false, 0..<0)
      return
    }
    for start: Int in first.indices {
      for separator: UInt8 in separators {
        guard let (cells, count) = Self.row(first[start...], separator) else { continue }
        let names: [[UInt8]] = cells.map { Array($0[...].trimmed) }
        guard layout.keys.allSatisfy(names.contains) else { continue }
        (self.separator, self.names, lines) = (separator, names, start..<start + count)
        isPadded = 2 * zip(names, cells).count(where: !=) >= names.count
        return
      }
    }
    throw Self.missing(first, layout)
  }

  /// Nil if the request gave the names: every line is then a row.
  func frame(_ first: [Line], _ layout: CSVLayout) throws(FileFault) -> CSVFrame? {
    guard !lines.isEmpty else { return nil }
    let above = first[..<lines.lowerBound].map { Self.row([$0], separator)?.cells ?? [] }
    return try CSVFrame(names: names, keys: layout.keys, above: above)
  }

  private static func row(_ lines: ArraySlice<Line>, _ separator: UInt8) -> (cells: [[UInt8]], lineCount: Int)? {
    var row: CSVCells = CSVCells(separator: separator, trims: false)
    for (index, line) in lines.enumerated() {
      switch row.add(line) {
      case .complete: return (row.cells, index + 1)
      case .broken, .tooWide: return nil
      case .open: continue
      }
    }
    return nil
  }

  /// The first line may hold values, so only what resembles a key is quoted.
  private static func missing(_ first: [Line], _ layout: CSVLayout) -> FileFault {
    func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }
    func letters(_ name: [UInt8]) -> String { text(name).lowercased().filter { $0.isLetter || $0.isNumber } }
    let cells: [[UInt8]] = separators.flatMap { row(first[...], $0)?.cells.prefix(comparedCellsMax) ?? [] }
      .filter { $0.count <= comparedBytesMax }
    let similar: [UInt8]? = cells.first { !layout.keys.contains($0) && layout.keys.map(letters).contains(letters($0)) }
    let advice: String =
      similar.map { "The file has '\(text($0))', which is written differently" }
      ?? (layout.delimiter == nil
        ? "Add a header, or give an import a HeaderList" : "Check Delimiter, add a header, or give HeaderList")
    let keys: String = layout.keys.map { "'\(text($0))'" }.joined(separator: " and ")
    return FileFault("None of the first \(FileLimits.headerLinesMax) lines is a header that names \(keys). \(advice)")
  }
}
