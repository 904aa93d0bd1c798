import ItemFiles
import Testing

/// A few kilobytes of gzip unpack to each of these.
@Suite struct LargeRecordTests {
  @Test func aRowHasABoundedNumberOfCells() {
    let file: String = "id\na" + String(repeating: ",", count: 200_000) + "\nb"
    expect(read(file.utf8, as: .csv), begin: ["2 The row has more than 200000 cells", "3 {"])
  }

  @Test func theSearchForAHeaderHoldsAboutOneRecord() throws {
    let source: EndlessFile = EndlessFile([UInt8](repeating: 0x20, count: 3 << 20) + [0x0A])
    var layout: CSVLayout = keyed
    layout.delimiter = UInt8(ascii: " ")
    #expect(throws: FileFault.self) { try FileFormat.csv.reader(of: source, compression: .none, layout: layout).next() }
    #expect(source.reads == 3)
  }

  @Test func ionIsBoundedByItsSizeAsJSON() {
    let text: [UInt8] = [UInt8](repeating: 1, count: 3 << 19)
    let file: [UInt8] = Array("{Item:{a:\"".utf8) + text + Array("\"}}\n{Item:{a:1}}".utf8)
    expect(read(file, as: .ion), begin: ["1 The record is longer than 8 MiB", "2 {"])
  }

  @Test func unpackingCanBeInterruptedBetweenRecords() {
    let source: EndlessFile = EndlessFile(Gzip.pack([UInt8](repeating: 0x20, count: 1 << 20)))
    #expect(throws: CancellationError.self) {
      try FileFormat.json.reader(of: source, compression: .gzip, layout: keyed).next()
    }
    #expect(source.reads == 1)
  }
}

/// Repeats its piece, and is interrupted after the first.
private final class EndlessFile: ByteSource {
  private let piece: [UInt8]
  private(set) var reads: Int = 0

  init(_ piece: [UInt8]) { self.piece = piece }

  func read() -> [UInt8] {
    reads += 1
    return reads <= 20 ? piece : []
  }

  func checkInterruption() throws { if reads > 0 { throw CancellationError() } }
}
