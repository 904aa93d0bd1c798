internal import Encodings
package import Items

/// One record of a file to import: an item, or the reason why it is none.
package struct FileRecord: Equatable {
  /// Where the record begins, counted from 1.
  package var line: Int
  package var item: Result<EncodedItem, RecordFault>
  /// The whole record as DynamoDB JSON, if it has a condition beside its item.
  package var conditional: [UInt8]?
  /// For the report of a bulk put: the DynamoDB JSON, on one line, of an item that is nested too deeply.
  package var deepItem: [UInt8]?

  init(line: Int, item: EncodedItem, conditional: [UInt8]? = nil) {
    self.line = line
    self.item = .success(item)
    self.conditional = conditional
  }

  init(line: Int, _ fault: RecordFault) {
    self.line = line
    item = .failure(fault)
  }
}

/// Why one record is skipped. The records after it are still read.
package struct RecordFault: Error, Equatable {
  /// Quotes no value, except where it is DynamoDB's own message about a number or a set.
  package var cause: String

  package init(_ cause: String) { self.cause = cause }
}

/// Why the rest of a file cannot be read. Quotes nothing of its content.
package struct FileFault: Error, Equatable {
  package var cause: String
  /// What follows from it for the import of a table, or what to do. Other callers may give their own advice.
  package var remedy: String?
  /// The file could not be unpacked.
  package var isOfCompression: Bool
  /// Of the malformed record or the undecodable byte, if one is the cause.
  package var line: Int?

  package init(_ cause: String, remedy: String? = nil, line: Int? = nil, isOfCompression: Bool = false) {
    self.cause = cause
    self.remedy = remedy
    self.line = line
    self.isOfCompression = isOfCompression
  }

  package var message: String { remedy.map { "\(cause); \($0)" } ?? cause }
}

package protocol FileRecordReader: AnyObject {
  /// Nil at the end. Throws ``FileFault``, or what its source throws.
  func next() throws -> FileRecord?
  /// What was assumed about the file so far, for the user. It quotes nothing of the file.
  var notes: [String] { get }
}

/// The raw values are the API's.
package enum FileFormat: String, Sendable {
  case json = "DYNAMODB_JSON"
  case ion = "ION"
  case csv = "CSV"

  /// - Parameters:
  ///   - name: the file's, which may name its encoding.
  ///   - layout: only for CSV.
  package func reader(
    of source: any ByteSource, named name: String = "", compression: Compression, layout: CSVLayout
  ) -> any FileRecordReader {
    reader(ofText: UTF8Source(compression.unpacking(source), EncodingChoice(path: name)), layout: layout)
  }

  /// - Parameter text: valid UTF-8 without a byte-order mark.
  package func reader(ofText text: any ByteSource, layout: CSVLayout) -> any FileRecordReader {
    switch self {
    case .json: JSONRecords(text)
    case .ion: IonRecords(LineReader(text))
    case .csv: CSVRecords(text, layout)
    }
  }

  /// As DynamoDB's bulk put reads JSON and Ion: line ends do not matter, and a malformed record ends its file.
  package func strictReader(
    of source: any ByteSource, named name: String = "", compression: Compression
  ) -> any FileRecordReader {
    let text = UTF8Source(compression.unpacking(source), EncodingChoice(path: name))
    return self == .ion ? IonRecords(LineReader(text), isStrict: true) : JSONStreamRecords(text)
  }
}

enum FileLimits {
  /// The largest item takes about 3 MB as JSON.
  static let recordBytesMax: Int = 8 << 20
  /// Open braces in a record over several lines. The deepest item has about 70.
  static let braceDepthMax = 100
  /// What is unpacked at a time, however well the file is compressed.
  static let pieceBytes: Int = 256 << 10
  /// How far down the header of a CSV file may be.
  static let headerLinesMax: Int = 20
  /// Cells in one row of a CSV file. It is more than the largest item can have, and each takes about 50 bytes.
  static let rowCellsMax: Int = 200_000
  /// Line breaks within one row of a CSV file.
  static let rowLinesMax: Int = 100_000
}
