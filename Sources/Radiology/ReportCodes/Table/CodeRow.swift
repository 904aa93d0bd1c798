internal import ItemFiles
internal import Items

/// One row of a code table.
struct CodeRow {
  enum Column: String, CaseIterable {
    case concept, kind, phrases, site, within, system, code, display, side, when, context, status, note
  }

  private static let systems = [
    "icd10cm": Code.icd10, "snomed": Code.snomed, "snomedct": Code.snomed,
    "rxnorm": "http://www.nlm.nih.gov/research/umls/rxnorm", "loinc": "http://loinc.org",
    "cpt": "http://www.ama-assn.org/go/cpt",
  ]

  private let file: String
  private let line: Int
  private var cells: [Column: String] = [:]

  static func rows(of bytes: [UInt8], file: String) throws -> [CodeRow] {
    guard !bytes.isEmpty else { throw CodeTableError(file: file, line: nil, "The file is empty; save it again") }
    // The reader finds the header by one exact name.
    for key in ["concept", "Concept", "CONCEPT"] {
      let layout = CSVLayout(keys: [Array(key.utf8)])
      let reader = FileFormat.csv.reader(of: WholeSource(bytes), named: file, compression: .none, layout: layout)
      do {
        var rows: [CodeRow] = []
        while let record = try reader.next() { rows.append(try CodeRow(record, file: file)) }
        return rows
      } catch let fault as FileFault {
        guard fault.cause.contains("'\(key)'") else {
          throw CodeTableError(file: file, line: fault.line, fault.message)
        }
      }
    }
    throw CodeTableError(
      file: file, line: 1, "Begin the CSV file with a header, such as concept,kind,phrases,system,code")
  }

  private init(_ record: FileRecord, file: String) throws {
    (self.file, line) = (file, record.line)
    for cell in try record.item.mapError({ fault($0.cause) }).get().decode().elements {
      let name = String(decoding: cell.name, as: UTF8.self)
      guard let column = Column(rawValue: name.lowercased()), case .string(let bytes) = cell.value else {
        throw fault("The column '\(name)' is unknown; use \(Column.allCases.map(\.rawValue).joined(separator: ", "))")
      }
      let text = String(decoding: bytes, as: UTF8.self).singleSpaced
      cells[column] = text.isEmpty ? nil : text
    }
  }

  subscript(column: Column) -> String? { cells[column] }

  func fault(_ cause: String) -> CodeTableError { CodeTableError(file: file, line: line, cause) }

  func choice<Choice: RawRepresentable<String>>(_ column: Column, of choices: [Choice]) throws -> Choice? {
    guard let text = self[column] else { return nil }
    if let choice = Choice(rawValue: text.lowercased()) { return choice }
    throw fault("The \(column) '\(text)' is unknown; use \(choices.map(\.rawValue).joined(separator: ", "))")
  }

  func phrases(in column: Column = .phrases) throws -> [TablePhrase] {
    do { return try self[column].map(TablePhrase.list) ?? [] } catch let error as TablePhrase.Fault {
      throw fault(error.cause)
    }
  }

  func qualifiers() throws -> Set<Qualifier> {
    let lists = try [Column.when, .context].map { column in
      try phrases(in: column).map {
        Qualifier(stems: $0.stems, isRemote: column == .context, isException: $0.isException)
      }
    }
    return Set(lists.joined())
  }

  /// As a URI.
  func system() throws -> String? {
    guard let name = self[.system] else { return nil }
    if name.contains(":"), !name.contains(" ") { return name }
    if let system = Self.systems[name.lowercased().filter({ $0.isLetter || $0.isNumber })] { return system }
    throw fault("The system '\(name)' is unknown; use ICD-10-CM, SNOMED CT, RxNorm, LOINC, CPT or a URI")
  }

  func code() throws -> Code? {
    guard [.system, .code, .display, .side, .when, .context].contains(where: { self[$0] != nil }) else { return nil }
    guard let system = try system(), let code = self[.code] else { throw fault("Give both a system and a code") }
    let isWhole = ["snomed", "rxnorm", "cpt"].contains { Self.systems[$0] == system }
    guard !code.uppercased().contains("E+"), !isWhole || code.allSatisfy({ $0.isLetter || $0.isNumber }) else {
      throw fault("'\(code)' is not one code; in a spreadsheet, format the column as text and type the code again")
    }
    return Code(system: system, code: code, display: self[.display])
  }
}

extension StringProtocol {
  var singleSpaced: String { split { $0.isWhitespace || $0 < " " }.joined(separator: " ") }
}
