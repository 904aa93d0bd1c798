internal import Bytes

/// How far an import has come. Its encoding has the members in this order; numbers are varints.
struct ImportProgress: Equatable {
  /// Everything before it is durable in the table or reported. A successor goes on from here.
  var mark: InputFiles.Mark = InputFiles.Mark()
  var imported: UInt64 = 0
  var errors: UInt64 = 0
  /// Of the report that earlier releases wrote into the source bucket.
  var reportFiles: UInt64 = 0
  /// Place and cause of the first errors.
  var firstErrors: [String] = []
  /// Why that report is incomplete; empty if it is whole.
  var reportFault: String = ""
  /// For people who watch. They may be ahead of the mark.
  var shownRecords: UInt64 = 0
  var shownImported: UInt64 = 0
  var shownBytes: UInt64 = 0
  /// Stored after the mark's tag, if there are any.
  var warnings = ImportWarnings()

  func encode() -> [UInt8] {
    var writer: ByteWriter = ByteWriter(capacity: 256)
    mark.encode(into: &writer)
    for number: UInt64 in [imported, errors, reportFiles, UInt64(firstErrors.count)] { writer.varint(number) }
    for text: String in firstErrors + [reportFault] { writer.string(text) }
    for number: UInt64 in [shownRecords, shownImported, shownBytes] { writer.varint(number) }
    if mark.tag != 0 || !warnings.isEmpty { writer.varint(mark.tag) }
    if !warnings.isEmpty { warnings.encode(into: &writer) }
    return writer.bytes
  }
}

extension ImportProgress {
  init(_ bytes: [UInt8]) throws(MalformedBytes) {
    self.init()
    guard !bytes.isEmpty else { return }
    var reader: ByteReader = ByteReader(bytes)
    mark = try InputFiles.Mark(from: &reader)
    (imported, errors, reportFiles) = try (reader.varint(), reader.varint(), reader.varint())
    for _ in 0..<(try reader.count()) { firstErrors.append(try reader.string()) }
    reportFault = try reader.string()
    (shownRecords, shownImported, shownBytes) = try (reader.varint(), reader.varint(), reader.varint())
    if !reader.isAtEnd { mark.tag = try reader.varint() }
    if !reader.isAtEnd { warnings = try ImportWarnings(from: &reader) }
  }
}
