import ItemFiles
import Items
import Testing

final class Pieces: ByteSource {
  private var rest: ArraySlice<UInt8>
  private let size: Int

  init(_ bytes: [UInt8], of size: Int) { (rest, self.size) = (bytes[...], size) }

  func read() -> [UInt8] {
    defer { rest = rest.dropFirst(size) }
    return Array(rest.prefix(size))
  }
}

let keyed: CSVLayout = CSVLayout(keys: [Array("id".utf8)], types: [Array("n".utf8): .number, Array("b".utf8): .binary])

/// Each record as `LINE JSON` or `LINE cause`, and a fault of the file last. The size of the pieces must not matter.
func read(
  _ bytes: some Collection<UInt8>, as format: FileFormat, _ compression: Compression = .none, layout: CSVLayout = keyed
) -> [String] {
  read(bytes) { format.reader(of: $0, compression: compression, layout: layout) }
}

func read(_ bytes: some Collection<UInt8>, by open: (any ByteSource) -> any FileRecordReader) -> [String] {
  let results: [[String]] = (bytes.count < 4_096 ? [1, 3, 1 << 20] : [1 << 20]).map { (size: Int) -> [String] in
    let reader: any FileRecordReader = open(Pieces(Array(bytes), of: size))
    var shown: [String] = []
    do {
      while let record: FileRecord = try reader.next() {
        switch record.item {
        case .success(let item): shown.append("\(record.line) \(json(item))")
        case .failure(let fault): shown.append("\(record.line) \(fault.cause)")
        }
      }
    } catch { shown.append((error as? FileFault)?.message ?? "\(error)") }
    return shown
  }
  #expect(results.allSatisfy { $0 == results[0] })
  return results[0]
}

func json(_ item: EncodedItem) -> String {
  var writer: JSONWriter = JSONWriter()
  try? writer.item(item)
  return String(decoding: writer.bytes, as: UTF8.self)
}

func expect(_ shown: [String], begin starts: [String], sourceLocation: SourceLocation = #_sourceLocation) {
  #expect(
    shown.count == starts.count && zip(shown, starts).allSatisfy { $0.hasPrefix($1) }, "\(shown)",
    sourceLocation: sourceLocation)
}
