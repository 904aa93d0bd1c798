internal import Items

/// Gives the cells of one column their type, and refuses those that a spreadsheet may have changed.
struct CSVColumn {
  /// As in `1.23457E+18`.
  private static let roundedBytesMax = 11

  let name: [UInt8]
  private let type: KeyType
  private let isKey: Bool
  private let refusesRounded: Bool
  private let refusesGrouped: Bool

  init(_ name: [UInt8], _ layout: CSVLayout, separator: UInt8) {
    self.name = name
    isKey = layout.keys.contains(name) || layout.types[name] != nil
    type = layout.types[name] ?? (layout.numbers.contains(name) ? .number : .string)
    // A request with a delimiter is read as DynamoDB reads it.
    refusesRounded = layout.delimiter == nil && isKey
    refusesGrouped = layout.delimiter == nil && separator == UInt8(ascii: ";")
  }

  func value(_ cell: [UInt8]) throws(RecordFault) -> AttributeValue {
    if refusesRounded, Self.isRounded(cell[...].trimmed) {
      throw fault("is written like 1.23457E+18, so a spreadsheet has dropped digits; save the column as text")
    }
    switch type {
    case .string: return .string(cell)
    case .number: return .number(try number(cell[...].trimmed))
    case .binary:
      guard let bytes = try? Base64.decode(Array(cell[...].trimmed)) else { throw fault("is not base 64") }
      return .binary(bytes)
    }
  }

  private func number(_ cell: ArraySlice<UInt8>) throws(RecordFault) -> Number {
    if refusesGrouped, Self.mayGroupThousands(cell) {
      throw fault(
        "has a point before three digits, which may group thousands in a file with semicolons; "
          + "remove the grouping, or add a 0 if they are decimals")
    }
    do { return try Number(parsing: Array(cell)) } catch {
      guard case .notNumeric = error else { throw fault("cannot be stored: \(error.message)") }
      throw fault("is not a number with only digits and a point, such as 1234.5")
    }
  }

  private func fault(_ predicate: String) -> RecordFault {
    RecordFault("The \(isKey ? "key" : "column") \(String(decoding: name, as: UTF8.self)) \(predicate)")
  }

  /// Spreadsheets that separate with semicolons write 1500 as `1.500`.
  private static func mayGroupThousands(_ cell: ArraySlice<UInt8>) -> Bool {
    let parts = cell.drop { $0 == UInt8(ascii: "-") }.split(separator: UInt8(ascii: "."))
    return parts.count == 2 && parts[0].count <= 3 && parts[0].first != UInt8(ascii: "0") && parts[1].count == 3
  }

  /// Excel shows a number of twelve digits or more with six of them, and saves what it shows.
  private static func isRounded(_ cell: ArraySlice<UInt8>) -> Bool {
    cell.count <= roundedBytesMax && cell.contains(UInt8(ascii: "+"))
      && String(decoding: cell, as: UTF8.self).wholeMatch(of: /\d[.,]\d{4,5}E\+[1-3]\d/) != nil
  }
}
