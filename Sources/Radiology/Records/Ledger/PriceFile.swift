internal import ItemFiles
internal import Items
internal import OS

/// A price list as CSV, in the forms in which spreadsheets save it.
package struct PriceFile: Sendable {
  /// Why the file is refused.
  package struct Fault: Error {
    /// Counted from 1. Nil if the fault is the whole file's.
    package let line: Int?
    package let message: String
  }

  private enum Column: String, CaseIterable {
    case code, price, agent, unit
  }

  /// In the file's order, each once.
  package private(set) var prices: [Price] = []
  /// What the reader has assumed.
  package private(set) var notes: [String] = []

  /// - Parameter text: without a byte-order mark.
  package init(_ text: String) throws(Fault) {
    let layout = CSVLayout(keys: try Self.spellings(of: [.code, .price], in: text))
    let reader = FileFormat.csv.reader(ofText: WholeSource(Array(text.utf8)), layout: layout)
    var earlier: [String: (line: Int, price: Price)] = [:]
    while let record = try Self.next(of: reader) {
      let price = try Self.price(in: record)
      guard let first = earlier[price.identity] else {
        earlier[price.identity] = (record.line, price)
        prices.append(price)
        continue
      }
      guard first.price == price else {
        let part = price.agent == nil ? "code" : "agent"
        throw Fault(line: record.line, message: "line \(first.line) has the same \(part), but differs; remove one")
      }
    }
    if prices.isEmpty {
      throw Fault(line: nil, message: "the file has no prices; gantry prices clear empties the list")
    }
    notes = reader.notes
  }

  /// The names of the columns that ``cells(of:)`` fills.
  package static let columns = Column.allCases.map(\.rawValue)

  package static func cells(of price: Price) -> [String] {
    [price.code, price.amount.description, price.agent ?? "", price.isPerMl ? "ml" : "exam"]
  }

  /// A file that ``init(_:)`` reads as the same prices.
  package static func text(of prices: [Price]) -> String {
    ([columns] + prices.map(cells)).map { $0.map(written).joined(separator: ",") + "\n" }.joined()
  }

  /// A spreadsheet would compute it, but for any apostrophes at its start.
  private static func isFormula(_ text: String) -> Bool {
    text.unicodeScalars.first { $0 != "'" }.map("=+-@".unicodeScalars.contains) ?? false
  }

  private static func written(_ value: String) -> String {
    let text = isFormula(value) ? "'" + value : value
    let isPlain = text.allSatisfy { $0.isLetter || $0.isNumber || " .".contains($0) }
    return isPlain ? text : "\"" + text.replacing("\"", with: "\"\"") + "\""
  }

  /// Takes off blanks, and what keeps a value a text in a spreadsheet.
  private static func value(of cell: some StringProtocol) -> String {
    var text = String(cell.drop(while: \.isWhitespace))
    while text.last?.isWhitespace == true { text.removeLast() }
    if let quoted = text.wholeMatch(of: /="([^"]*)"/) { return String(quoted.1) }
    return text.hasPrefix("'") && isFormula(text) ? String(text.dropFirst()) : text
  }

  /// The reader finds the header by exact names, and people write them in any case.
  private static func spellings(of columns: [Column], in text: String) throws(Fault) -> [[UInt8]] {
    for line in text.split(whereSeparator: \.isNewline) {
      let cells = line.split(whereSeparator: ",;\t|\"".contains).map { value(of: $0) }
      let names = columns.compactMap { column in cells.first { $0.lowercased() == column.rawValue } }
      if names.count == columns.count { return names.map { Array($0.utf8) } }
    }
    throw Fault(line: nil, message: "the file needs a header with the columns code and price")
  }

  private static func next(of reader: any FileRecordReader) throws(Fault) -> FileRecord? {
    do { return try reader.next() } catch {
      let fault = error as? FileFault
      throw Fault(line: fault?.line, message: fault?.message ?? "the file cannot be read")
    }
  }

  private static func price(in record: FileRecord) throws(Fault) -> Price {
    do { return try price(in: record.item.get().decode()) } catch {
      throw Fault(line: record.line, message: (error as? RecordFault)?.cause ?? "\(error)")
    }
  }

  private static func price(in row: AttributeMap) throws -> Price {
    func cell(_ column: Column) throws -> String? {
      let named = row.elements.filter { String(decoding: $0.name, as: UTF8.self).lowercased() == column.rawValue }
      guard named.count <= 1 else { throw CommandError("two columns are named \(column.rawValue); rename one") }
      let text = value(of: String?(stored: named.first?.value) ?? "")
      return text.isEmpty ? nil : text
    }
    guard let amount = try cell(.price) else { throw CommandError("the price is missing; add it, or remove the line") }
    let agent = try cell(.agent)
    // A comma in a price has moved its last digits into this column.
    if agent?.contains(where: \.isLetter) == false {
      throw CommandError("the agent has no name; put a price with a comma in quotation marks")
    }
    let unit = try cell(.unit)?.lowercased() ?? "exam"
    guard ["ml", "exam"].contains(unit) else { throw CommandError("the unit is ml, exam or empty") }
    return try Price(code: cell(.code) ?? "", amount: Money(typed: amount), agent: agent, isPerMl: unit == "ml")
  }
}
