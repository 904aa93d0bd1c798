struct Line {
  /// Counted from 1.
  var number: Int
  /// Without the line end. Empty if the line is too long.
  var bytes: [UInt8] = []
  var isTooLong: Bool = false
  var end: StaticString = ""
}

/// Cuts a text into lines that end with LF, CR LF or CR.
final class LineReader {
  private let source: any ByteSource
  private var piece: [UInt8] = []
  private var position: Int = 0
  private var count: Int = 0
  /// Lines that were given back; the next one is last.
  private var returned: [Line] = []

  init(_ source: any ByteSource) { self.source = source }

  func next() throws -> Line? {
    if let line: Line = returned.popLast() { return line }
    guard try hasMore() else { return nil }
    count += 1
    var line: Line = Line(number: count)
    while try hasMore() {
      let end: Int = piece[position...].firstIndex { $0 == 0x0A || $0 == 0x0D } ?? piece.count
      if line.bytes.count + end - position > FileLimits.recordBytesMax { (line.isTooLong, line.bytes) = (true, []) }
      if !line.isTooLong { line.bytes += piece[position..<end] }
      position = end
      guard end < piece.count else { continue }
      line.end = try readEnd()
      break
    }
    return line
  }

  /// These lines come next, in their order.
  func giveBack(_ lines: some BidirectionalCollection<Line>) { returned += lines.reversed() }

  private func readEnd() throws -> StaticString {
    position += 1
    guard piece[position - 1] == 0x0D else { return "\n" }
    guard try hasMore(), piece[position] == 0x0A else { return "\r" }
    position += 1
    return "\r\n"
  }

  private func hasMore() throws -> Bool {
    if position == piece.count { (piece, position) = (try source.read(), 0) }
    return !piece.isEmpty
  }
}
