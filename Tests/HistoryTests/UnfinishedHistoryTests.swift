import History
import Testing

@Suite struct UnfinishedHistoryTests {
  @Test func aHistoryIsRefusedUntilItsWriterFinishes() throws {
    var stream: HistoryStream = HistoryStream()
    var file: [UInt8] = []
    for lines in [FormatTests.lines, [], FormatTests.lines] {
      for piece in stream.pieces(of: lines) { file += piece }
      let unfinished: [UInt8] = file
      let error: HistoryError? = #expect(throws: HistoryError.self) { try HistoryReader.entries(of: unfinished) }
      #expect(error?.message.contains("no verdict") == true)
    }
    file += stream.ending
    let expected: [UInt8] = FormatTests.lines + FormatTests.lines
    #expect(file == expected)
  }

  /// The first line's break falls before, on and after the last byte of a block.
  @Test(arguments: [4_094, 4_095, 4_096]) func noPieceEndsALine(lineBytes: Int) throws {
    let padding: String = String(repeating: " ", count: lineBytes - FormatTests.good.utf8.count)
    let text: String = "\(padding)\(FormatTests.good)\n\(FormatTests.good)\n"
    var stream: HistoryStream = HistoryStream()
    let pieces: [[UInt8]] = stream.pieces(of: Array(text.utf8))
    try #require(pieces.count == 2)
    #expect(pieces[0].count == 4_096)
    let lineBreak: UInt8 = UInt8(ascii: "\n")
    for piece in pieces { #expect(piece.last != lineBreak) }
    let file: [UInt8] = pieces[0] + pieces[1] + stream.ending
    #expect(try HistoryReader.entries(of: file).count == 2)
  }

  @Test func aHistoryWithoutLinesStaysEmpty() {
    var stream: HistoryStream = HistoryStream()
    let pieces: [[UInt8]] = stream.pieces(of: [])
    #expect(pieces.isEmpty)
    #expect(stream.ending.isEmpty)
  }
}
