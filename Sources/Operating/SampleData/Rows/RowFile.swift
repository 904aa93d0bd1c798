public import Items

/// The items of a file that a person wrote or a program exported.
///
/// JSON: one object for each item, in an array or one after the other, with plain values or in DynamoDB JSON; also what
/// `aws dynamodb scan` prints, what `batch-write-item` takes and what an export to S3 holds. CSV: as an import reads it.
public struct RowFile: Sendable {
  /// In the file's order.
  public let items: [AttributeMap]
  /// What somebody should know who expected another result; mostly empty.
  public let notes: [String]

  /// - Parameters:
  ///   - text: UTF-8 without a byte-order mark.
  ///   - numbers: columns of a CSV file that hold numbers. Keys have the types of the table, all others are text.
  public init(_ text: String, of table: RowTable, numbers: [String] = []) throws(RowError) {
    let bytes = Array(text.utf8)
    guard bytes.contains(where: { !Self.whiteSpace.contains($0) }) else { throw RowError("the file holds no rows") }
    if Self.isJSON(bytes) {
      guard numbers.isEmpty else {
        throw RowError("the file is JSON, which has its own number type: leave out 'numbers'")
      }
      try self.init(JSONRows.read(bytes, of: table), of: table, notes: [])
    } else {
      try self.init(csv: bytes, of: table, numbers: numbers)
    }
  }

  init(_ rows: [Row], of table: RowTable, notes: [String]) throws(RowError) {
    guard !rows.isEmpty else { throw RowError("the file holds no rows") }
    for row in rows { try table.checkLimits(of: row) }
    try Self.checkKeys(rows, of: table)
    items = rows.map(\.item)
    self.notes = notes
  }

  private static let whiteSpace: [UInt8] = [0x20, 0x09, 0x0A, 0x0D]

  private static func isJSON(_ bytes: [UInt8]) -> Bool {
    let first = bytes.first { !whiteSpace.contains($0) }
    return first == UInt8(ascii: "{") || first == UInt8(ascii: "[")
  }

  /// Two rows with one key would leave one item, and nobody would see which row is missing.
  private static func checkKeys(_ rows: [Row], of table: RowTable) throws(RowError) {
    let names = table.keys.map { Array($0.utf8) }
    var lines: [[AttributeValue?]: Int] = [:]
    for row in rows {
      guard let first = lines.updateValue(row.line, forKey: names.map { row.item[$0] }) else { continue }
      throw RowError(
        line: row.line,
        "the row has the same key (\(table.keys.joined(separator: ", "))) as the one in line \(first); a table holds one "
          + "item for each key")
    }
  }
}
