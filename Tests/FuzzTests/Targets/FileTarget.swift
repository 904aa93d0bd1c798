import ItemFiles
import Items

extension FuzzTarget {
  /// A file to import. The first byte chooses the format: `j`, `i`, `c`, `h` for CSV whose request names the columns,
  /// or `w` for CSV in Windows-1250. With a capital letter the file is also read through gzip.
  static let files: FuzzTarget = FuzzTarget(name: "files", samples: sampleFiles) { input in
    guard let first: UInt8 = input.first, let format: FileFormat = formats[Unicode.Scalar(first | 0x20)] else {
      return false
    }
    let names: [[UInt8]] = ["id", "n", "b", "s"].map { Array($0.utf8) }
    let layout: CSVLayout = CSVLayout(
      names: first | 0x20 == UInt8(ascii: "h") ? names : nil, keys: [names[0]],
      types: [names[1]: .number, names[2]: .binary])
    let file: [UInt8] = Array(input.dropFirst())
    let name: String = first | 0x20 == UInt8(ascii: "w") ? "encoding=windows-1250" : ""
    let whole: [FileRecord]? = records([file], format, name: name, layout: layout)
    let isPacked: Bool = first & 0x20 == 0
    let split: [FileRecord]? = records(
      (isPacked ? Gzip.pack(file) : file).pieces, format, isPacked ? .gzip : .none, name: name, layout: layout)
    try demand(whole == split, "records do not depend on how a file is split or packed")
    if format != .csv {
      let strict: [[FileRecord]?] = [[file], file.pieces].map {
        records(of: format.strictReader(of: GivenPieces($0), compression: .none))
      }
      try demand(strict[0] == strict[1], "a bulk put's records do not depend on how a file is split")
      if let whole, let bulk = strict[0], whole.allSatisfy({ (try? $0.item.get()) != nil }) {
        try demand(bulk.map(\.item) == whole.map(\.item), "a bulk put reads the same items as an import")
      }
    }
    let items: [EncodedItem] = (whole ?? []).compactMap { try? $0.item.get() }
    for isIon: Bool in [false, true] {
      let again: [FileRecord]? = records([try exported(items, isIon: isIon)], isIon ? .ion : .json, layout: layout)
      try demand(again?.map { try? $0.item.get() } == items, "an export is imported as it was written")
    }
    return !items.isEmpty && items.count == whole?.count
  }

  private static let formats: [Unicode.Scalar: FileFormat] = ["j": .json, "i": .ion, "c": .csv, "h": .csv, "w": .csv]

  /// Nil if the file has a fault.
  private static func records(
    _ pieces: [[UInt8]], _ format: FileFormat, _ compression: Compression = .none, name: String = "", layout: CSVLayout
  ) -> [FileRecord]? {
    records(of: format.reader(of: GivenPieces(pieces), named: name, compression: compression, layout: layout))
  }

  private static func records(of reader: any FileRecordReader) -> [FileRecord]? {
    var found: [FileRecord] = []
    do { while let record: FileRecord = try reader.next() { found.append(record) } } catch { return nil }
    return found
  }

  private static func exported(_ items: [EncodedItem], isIon: Bool) throws -> [UInt8] {
    var lines: ExportLines = ExportLines(isIon: isIon)
    for item: EncodedItem in items { try lines.add(item) }
    return lines.bytes
  }

  private static func sampleFiles() -> [[UInt8]] {
    [false, true].map { [UInt8(ascii: $0 ? "i" : "j")] + (try! exported([Fixtures.encodedItem], isIon: $0)) }
  }
}

private final class GivenPieces: ByteSource {
  private var rest: ArraySlice<[UInt8]>

  init(_ pieces: [[UInt8]]) { rest = pieces[...] }

  func read() -> [UInt8] { rest.popFirst() ?? [] }
}
