/// Tells the rows of a CSV file from what programs print around them: Markdown fences, a rule under the header, the count
/// of an SQL client, the header of a joined file, and a column that numbers the rows.
package struct CSVFrame {
  /// As psql, sqlcmd and SQL*Plus write them, with `#` for the number.
  private static let footers: Set = [
    "(# row)", "(# rows)", "(# row affected)", "(# rows affected)", "(# row(s) affected)", "# row selected.",
    "# rows selected.", "(# Zeile)", "(# Zeilen)", "(# ligne)", "(# lignes)", "(# fila)", "(# filas)", "(# riga)",
    "(# righe)", "(# rad)", "(# rader)",
  ]
  /// How other messages of SQL clients begin. In a file of one column, they may be values.
  private static let messages = ["Time: #.# ms", "Completion time: #-#-#T"]
  private static let copyEnds = ["COPY #", "\\."]
  private static let footerBytesMax = 60
  /// Filtered or sorted rows keep their numbers, so a number may be this far above its line.
  private static let rowNumberLeadMax = 100_000
  private static let digits = UInt8(ascii: "0")...UInt8(ascii: "9")

  private let names: [[UInt8]]
  private let keys: [[UInt8]]
  private var followsHeader = true
  private var isFenced = false
  private var closingLine: Int?
  private var footerLine: Int?
  private var hasRowNumbers = false

  /// - Parameters:
  ///   - names: those of the header; empty for a column without one.
  ///   - above: the cells of the lines above the header.
  package init(names: [[UInt8]], keys: [[UInt8]], above: [[[UInt8]]]) throws(FileFault) {
    self.names = names
    self.keys = keys
    for cells in above where Self.isFence(cells) { isFenced.toggle() }
    // Sorting a file moves its header down. A title does not fill all columns, and a second header has no numbers.
    guard let last = above.last, names.count > 2, last.count == names.count, !last.contains(where: \.isEmpty),
      last.contains(where: { Self.digits.contains($0[0]) })
    else { return }
    throw FileFault("The line above the header looks like a row; move the header to the top, or remove that line")
  }

  /// What was left out so far.
  package var notes: [String] {
    [
      hasRowNumbers ? "the first column has no name and holds row numbers; it was skipped" : nil,
      footerLine.map { "line \($0) is a message of an SQL client, and was skipped" },
      closingLine.map { "the rows end at the Markdown fence in line \($0)" },
    ].compactMap { $0 }
  }

  /// Whether the cells are a row. Its row number is emptied.
  ///
  /// - Parameter isQuoted: the line begins with a quotation mark, so it is no fence, rule or count.
  package mutating func admits(_ cells: inout [[UInt8]], line: Int, isQuoted: Bool) throws(FileFault) -> Bool {
    if try isHeader(cells, line: line) {
      (followsHeader, closingLine) = (true, nil)
      return false
    }
    defer { followsHeader = false }
    if !isQuoted, takeDecoration(cells, line: line) { return false }
    if let closingLine {
      let isSentence = cells.last?.last.map(".!?:".utf8.contains) ?? false
      guard cells.count == names.count, isFenced || cells.count > 1 && !isSentence else { return false }
      throw FileFault(
        "Line \(line) looks like a row, but follows the Markdown fence in line \(closingLine); remove one of them")
    }
    if names.first == [], Self.isRowNumber(cells[0], line: line) {
      (cells[0], hasRowNumbers) = ([], true)
    }
    return true
  }

  private mutating func takeDecoration(_ cells: [[UInt8]], line: Int) -> Bool {
    if Self.isFence(cells) {
      // No block begins among the rows: its end would hide all later ones.
      guard isFenced || closingLine != nil else { return cells[0][0] == UInt8(ascii: "`") }
      if isFenced { closingLine = closingLine ?? line }
      isFenced.toggle()
      return true
    }
    if cells.count == 1, isFooter(cells[0][...].trimmed) {
      footerLine = line
      return true
    }
    return followsHeader && cells.joined().allSatisfy("-+: ".utf8.contains) && cells.contains { $0.count > 1 }
  }

  /// Files that were joined repeat their header. With other columns, all later values would get wrong names.
  private func isHeader(_ cells: [[UInt8]], line: Int) throws(FileFault) -> Bool {
    guard let key = keys.first ?? names.first, cells.contains(where: { $0[...].trimmed == key[...] }) else {
      return false
    }
    let found = cells.map { Array($0[...].trimmed) }
    if found == names { return true }
    let named = Set(names).subtracting([[]])
    let shared = named.intersection(found)
    guard shared.isSuperset(of: keys), shared.count >= max(2, named.count / 2) else { return false }
    let change = Set(found) == Set(names) ? "in another order" : "with other columns"
    throw FileFault("Line \(line) repeats the header \(change); put the rows from there on into a file of their own")
  }

  private static func isFence(_ cells: [[UInt8]]) -> Bool {
    cells.count == 1 && (cells[0].starts(with: "```".utf8) || cells[0].starts(with: "~~~".utf8))
  }

  /// Leading zeros or a large value show an identifier or a time.
  private static func isRowNumber(_ cell: [UInt8], line: Int) -> Bool {
    let text = String(decoding: cell, as: UTF8.self)
    guard let number = Int(text), String(number) == text else { return false }
    return number >= 0 && number <= line + rowNumberLeadMax
  }

  private func isFooter(_ text: ArraySlice<UInt8>) -> Bool {
    let mark = UInt8(ascii: "#")
    guard text.count <= Self.footerBytesMax, !text.contains(mark) else { return false }
    var bytes: [UInt8] = []
    for byte in text {
      if !Self.digits.contains(byte) { bytes.append(byte) } else if bytes.last != mark { bytes.append(mark) }
    }
    let pattern = String(decoding: bytes, as: UTF8.self)
    if Self.footers.contains(pattern) { return true }
    guard names.count > 1 else { return false }
    return Self.copyEnds.contains(pattern) || Self.messages.contains { pattern.hasPrefix($0) }
  }
}
