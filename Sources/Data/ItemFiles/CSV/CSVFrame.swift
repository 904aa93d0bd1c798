/// Tells the rows of a CSV file from what programs print around them: Markdown fences, a rule under the header, the count
/// of an SQL client, the header of a joined file, and a row of totals. ``notes`` names every guess.
struct CSVFrame {
  private enum Guess: String {
    case title = "text above the header was skipped"
    case header = "a repeat of the header was skipped"
    case rule = "a rule of dashes under the header was skipped"
    case dashes = "a row of dashes was kept, but may be a rule under the header"
    case footer = "a message of an SQL client was skipped"
    case fence = "a Markdown fence was skipped"
    case prose = "text after a Markdown fence was skipped"
    case unnamed = "the first column has no name; its numbers were kept as 'column1'"
    case total = "a row was kept that may hold totals"
    case short = "a row has fewer cells than the header, and may be cut off"
  }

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
  private static let digits = UInt8(ascii: "0")...UInt8(ascii: "9")

  private let names: [[UInt8]]
  private let keys: [[UInt8]]
  /// Up to the last column with a name.
  private let namedWidth: Int
  private var followsHeader = true
  private var isFenced = false
  private var closingLine: Int?
  private var totals: CSVTotals
  private var guesses: [(guess: Guess, firstLine: Int, count: Int)] = []
  /// For a first column without a name. Its numbers are kept: they may count the rows, or be identifiers.
  let firstName: [UInt8]?

  /// - Parameters:
  ///   - names: those of the header; empty for a column without one.
  ///   - above: the cells of the lines above the header.
  init(names: [[UInt8]], keys: [[UInt8]], above: [[[UInt8]]]) throws(FileFault) {
    self.names = names
    self.keys = keys
    namedWidth = names.reversed().drop(while: \.isEmpty).count
    totals = CSVTotals(columnCount: names.count)
    let spareName = Array("column1".utf8)
    firstName = names.first == [] && !names.contains(spareName) ? spareName : nil
    for (index, cells) in above.enumerated() where cells.isEmpty || !cells.joined().isEmpty {
      note(.title, line: index + 1)
    }
    for cells in above where Self.isFence(cells) { isFenced.toggle() }
    // Sorting a file moves its header down. A title does not fill all columns, and a second header has no numbers.
    guard let last = above.last, names.count > 2, last.count == names.count, !last.contains(where: \.isEmpty),
      last.contains(where: { Self.digits.contains($0[0]) })
    else { return }
    throw FileFault(
      "The line above the header looks like a row", remedy: "move the header to the top, or remove that line")
  }

  /// What was assumed so far.
  var notes: [String] {
    guesses.map { "\($0.guess.rawValue) (line \($0.firstLine), \($0.count) in all)" }
  }

  /// Whether the cells are a row.
  ///
  /// - Parameter isQuoted: the line begins with a quotation mark, so it is no fence, rule or count.
  mutating func admits(_ cells: [[UInt8]], line: Int, isQuoted: Bool) throws(FileFault) -> Bool {
    if try isHeader(cells, line: line) {
      (followsHeader, closingLine) = (true, nil)
      note(.header, line: line)
      return false
    }
    defer { followsHeader = false }
    if !isQuoted, let decoration = takeDecoration(cells, line: line) {
      note(decoration, line: line)
      return false
    }
    if let closingLine {
      let isSentence = cells.last?.last.map(".!?:".utf8.contains) ?? false
      guard cells.count == names.count, isFenced || cells.count > 1 && !isSentence else {
        note(.prose, line: line)
        return false
      }
      throw FileFault(
        "Line \(line) looks like a row, but follows the Markdown fence in line \(closingLine)",
        remedy: "remove one of them")
    }
    return true
  }

  /// Refuses an admitted row that would be a wrong item.
  mutating func check(_ cells: [[UInt8]], line: Int, isQuoted: Bool) throws(RecordFault) {
    switch totals.take(cells) {
    case .addsUp where !isQuoted:
      throw RecordFault(
        "The row holds the totals of the rows above it; remove it, or put its first cell in quotation marks to keep it")
    case .addsUp, .labelled: note(.total, line: line)
    case .ordinary: break
    }
    if firstName != nil, !cells[0][...].trimmed.isEmpty {
      guard cells[0][...].trimmed.allSatisfy(Self.digits.contains) else {
        throw RecordFault("Cell 1 has no column name in the header; name the column")
      }
      note(.unnamed, line: line)
    }
    if cells.count < namedWidth { note(.short, line: line) }
  }

  private mutating func note(_ guess: Guess, line: Int) {
    guard let index = guesses.firstIndex(where: { $0.guess == guess }) else { return guesses.append((guess, line, 1)) }
    guesses[index].count += 1
  }

  private mutating func takeDecoration(_ cells: [[UInt8]], line: Int) -> Guess? {
    if Self.isFence(cells) {
      // No block begins among the rows: its end would hide all later ones.
      guard isFenced || closingLine != nil else { return cells[0][0] == UInt8(ascii: "`") ? .fence : nil }
      if isFenced { closingLine = closingLine ?? line }
      isFenced.toggle()
      return .fence
    }
    if cells.count == 1, isFooter(cells[0][...].trimmed) { return .footer }
    guard followsHeader, cells.joined().allSatisfy("-+: ".utf8.contains) else { return nil }
    // sqlcmd underlines each name, and other programs draw three dashes at least. Fewer may stand for "no value".
    let widths = cells.map { $0.count { $0 == UInt8(ascii: "-") } }
    let underlines = zip(widths, names).allSatisfy { $0 >= min(3, $1.count) }
    if underlines, widths.contains(where: { $0 >= 3 }) { return .rule }
    note(.dashes, line: line)
    return nil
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
    throw FileFault(
      "Line \(line) repeats the header \(change)", remedy: "put the rows from there on into a file of their own")
  }

  private static func isFence(_ cells: [[UInt8]]) -> Bool {
    cells.count == 1 && (cells[0].starts(with: "```".utf8) || cells[0].starts(with: "~~~".utf8))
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
