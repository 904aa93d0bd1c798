internal import ItemFiles
internal import Items

/// What is read by the readers of imports.
extension RowFile {
  /// Unpacks gzip and zstd. Other bytes stay as they are.
  package static func unpacked(_ bytes: [UInt8], bytesMax: Int) throws(RowError) -> [UInt8] {
    guard let compression = [Compression.gzip, .zstd].first(where: { bytes.starts(with: $0.mark) }) else {
      return bytes
    }
    let source = compression.unpacking(WholeSource(bytes))
    var whole: [UInt8] = []
    while whole.count <= bytesMax {
      guard let piece = try? source.read() else { throw RowError("the packed file is damaged or cut off") }
      if piece.isEmpty { return whole }
      whole += piece
    }
    throw RowError("the file unpacks to more than \(bytesMax) bytes; load it with an import or a client")
  }

  /// Ion text with records `{Item: {…}}`.
  package init(ion text: String, of table: RowTable) throws(RowError) {
    let reader = FileFormat.ion.reader(ofText: WholeSource(Array(text.utf8)), layout: CSVLayout())
    // The reader's own cause may quote a value.
    let rows = try Self.rows(of: reader, in: table) { _ in
      "the record is not a valid item in Ion, such as {Item: {id: \"a\"}}"
    }
    try self.init(rows, of: table, notes: [])
  }

  /// An import skips a bad record, but here it refuses the file.
  static func rows(
    of reader: any FileRecordReader, in table: RowTable, cause: (RecordFault) -> String
  ) throws(RowError) -> [Row] {
    var rows: [Row] = []
    while let record = try next(of: reader) {
      if case .failure(let fault) = record.item { throw refusal(cause(fault), line: record.line) }
      guard record.conditional == nil, let item = try? record.item.get().decode() else {
        throw RowError(line: record.line, "the record must be a valid item, without a condition")
      }
      try table.checkKeyTypes(of: item, line: record.line)
      rows.append(Row(line: record.line, item: item))
    }
    return rows
  }

  private static func next(of reader: any FileRecordReader) throws(RowError) -> FileRecord? {
    do { return try reader.next() } catch {
      let fault = error as? FileFault
      throw refusal(fault?.message ?? "the file cannot be read", line: fault?.line)
    }
  }

  private static func refusal(_ cause: String, line: Int?) -> RowError {
    RowError(line: line, cause.prefix(1).lowercased() + cause.dropFirst())
  }
}
