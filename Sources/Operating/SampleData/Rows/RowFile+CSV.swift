internal import ItemFiles
internal import Items

/// CSV, by the reader of imports.
extension RowFile {
  init(csv text: [UInt8], of table: RowTable, numbers: [String]) throws(RowError) {
    var layout = CSVLayout(keys: table.keys.map { Array($0.utf8) })
    for name in table.types.keys { layout.types[Array(name.utf8)] = table.type(of: name) }
    layout.numbers = numbers.map { Array($0.utf8) }
    let reader = FileFormat.csv.reader(ofText: WholeSource(text), layout: layout)
    let rows = try Self.rows(of: reader, in: table) { $0.cause }
    try self.init(rows, of: table, notes: reader.notes + Self.notesOnNumbers(in: rows, of: table))
  }

  /// Tells of columns of text whose cells are all numbers.
  private static func notesOnNumbers(in rows: [Row], of table: RowTable) -> [String] {
    var isNumeric: [[UInt8]: Bool] = [:]
    for row in rows {
      for cell in row.item.elements where isNumeric[cell.name] != false {
        if case .string(let text) = cell.value { isNumeric[cell.name] = isPlainNumber(text) }
      }
    }
    let columns = isNumeric.filter(\.value).keys.map { String(decoding: $0, as: UTF8.self) }
    let names = columns.filter { table.types[$0] == nil }.sorted().joined(separator: ", ")
    guard !names.isEmpty else { return [] }
    return ["all cells of \(names) are numbers and become text (S); to keep them as numbers (N): numbers: [\(names)]"]
  }

  /// A number that no identifier would be written like: without leading zeros or a plus sign.
  private static func isPlainNumber(_ cell: [UInt8]) -> Bool {
    guard (try? Number(parsing: cell)) != nil else { return false }
    let digits = cell.drop { $0 == UInt8(ascii: "-") }
    let isPadded =
      digits.count > 1 && digits.first == UInt8(ascii: "0") && digits.dropFirst().first != UInt8(ascii: ".")
    return !isPadded && cell.first != UInt8(ascii: "+")
  }
}
