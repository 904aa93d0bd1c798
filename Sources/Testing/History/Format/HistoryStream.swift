/// Prepares the lines of a history for a file or pipe, so that the output looks cut off until its writer finishes.
///
/// A call is recorded when it ends. A killed writer therefore omits writes that recorded reads have seen, and a checker
/// would report a false violation. So the last line break is held back, and ``HistoryReader`` refuses the output.
public struct HistoryStream: Sendable {
  /// A pipe takes this much at once or not at all. A kill or a full disk cuts a file at a multiple of it.
  static let blockBytes: Int = 4_096
  private static let lineBreak: UInt8 = UInt8(ascii: "\n")

  private var writtenBytes: Int = 0
  private var holdsLineBreak: Bool = false

  public init() {}

  /// What to write for these lines, with one system call for each piece. No piece ends with a line break or spans two
  /// blocks. A line whose break would be the last byte of a block gets a trailing space.
  public mutating func pieces(of lines: [UInt8]) -> [[UInt8]] {
    var bytes: [UInt8] = []
    for line in lines.split(separator: Self.lineBreak) {
      if holdsLineBreak {
        if (writtenBytes + bytes.count + 1).isMultiple(of: Self.blockBytes) { bytes.append(UInt8(ascii: " ")) }
        bytes.append(Self.lineBreak)
      }
      bytes += line
      holdsLineBreak = true
    }
    var pieces: [[UInt8]] = []
    var rest: ArraySlice<UInt8> = bytes[...]
    while !rest.isEmpty {
      let piece: [UInt8] = Array(rest.prefix(Self.blockBytes - writtenBytes % Self.blockBytes))
      pieces.append(piece)
      rest = rest.dropFirst(piece.count)
      writtenBytes += piece.count
    }
    return pieces
  }

  /// What to write last, and only if every call that was sent is in the history.
  public var ending: [UInt8] { holdsLineBreak ? [Self.lineBreak] : [] }
}
