internal import CFHIRDefinitions
internal import EmbeddedFiles

/// A line of a table in `CFHIRDefinitions/r4`.
struct DefinitionRow {
  private static let tables = EmbeddedFolder(fhir_definition_files).texts

  let cells: [String]

  static func all(in table: String) -> [Self] {
    guard let text = tables[table] else { fatalError("FHIR's table of \(table) is not embedded.") }
    return text.pieces(between: "\n").dropFirst().dropLast().map { Self(cells: $0.pieces(between: "\t")) }
  }

  subscript(column: Int) -> String { column < cells.count ? cells[column] : "" }

  func list(_ column: Int) -> [String] { self[column].isEmpty ? [] : self[column].pieces(between: " ") }

  func choice<Choice: RawRepresentable<String>>(_ column: Int) -> Choice {
    guard let choice = Choice(rawValue: self[column]) else { fatalError("\(self[column]) is no \(Choice.self).") }
    return choice
  }
}

extension String {
  fileprivate func pieces(between separator: Unicode.Scalar) -> [String] {
    Array(utf8).split(separator: UInt8(ascii: separator), omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
  }
}
