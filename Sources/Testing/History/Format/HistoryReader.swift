internal import Items

/// A history that cannot be read, or not be judged.
public struct HistoryError: Error, Equatable, Sendable, CustomStringConvertible {
  /// From 1.
  public var line: Int
  public var message: String

  public var description: String { "line \(line) of the history: \(message)" }
}

/// Reads the JSON lines of ``HistoryWriter`` as they come, in pieces of any size.
///
/// Strict: a line that is not wholly as the format says is an error, since a verdict on half a history means nothing.
public struct HistoryReader: Sendable {
  static let lineBytesMax = 1 << 20

  /// The start of a line whose end has not come yet.
  private var rest: [UInt8] = []
  private var line = 1

  public init() {}

  /// Reads a whole history.
  public static func entries(of bytes: [UInt8]) throws(HistoryError) -> [HistoryEntry] {
    var reader = HistoryReader()
    var entries: [HistoryEntry] = []
    try reader.read(bytes[...]) { entries.append($0) }
    try reader.finish()
    return entries
  }

  /// Calls `body` with each entry that is whole now, in the order of the lines. After an error the reader is of no more
  /// use.
  public mutating func read(
    _ bytes: ArraySlice<UInt8>, _ body: (HistoryEntry) -> Void
  ) throws(HistoryError) {
    try split(bytes) { (text, line) throws(HistoryError) in body(try Self.entry(text, line)) }
  }

  /// The same for a history that may be one of transactions. Its first line decides.
  public mutating func read(
    _ bytes: ArraySlice<UInt8>, entries: inout [HistoryEntry], transactions: inout [RecordedTransaction]
  ) throws(HistoryError) {
    try split(bytes) { (text, line) throws(HistoryError) in
      if line == 1 ? RecordedTransaction.isMeant(by: text) : entries.isEmpty {
        transactions.append(try RecordedTransaction(parsing: text, line: line))
      } else {
        entries.append(try Self.entry(text, line))
      }
    }
  }

  private mutating func split(
    _ bytes: ArraySlice<UInt8>, _ body: ([UInt8], Int) throws(HistoryError) -> Void
  ) throws(HistoryError) {
    var start = bytes.startIndex
    while let end = bytes[start...].firstIndex(of: UInt8(ascii: "\n")) {
      rest += bytes[start..<end]
      if line == 1 { try dropByteOrderMark() }
      try body(rest, line)
      rest.removeAll(keepingCapacity: true)
      start = end + 1
      line += 1
    }
    rest += bytes[start...]
    guard rest.count <= Self.lineBytesMax else { throw HistoryError(line: line, message: "the line is too long") }
  }

  /// Other programs write histories too, and some of them begin a file with a mark.
  private mutating func dropByteOrderMark() throws(HistoryError) {
    if rest.starts(with: [0xEF, 0xBB, 0xBF]) { rest.removeFirst(3) }
    guard rest.prefix(4).contains(0) else { return }
    throw HistoryError(line: line, message: "the file is binary, UTF-16 or UTF-32; save the history as UTF-8")
  }

  /// Throws where the last line has no end: the history was cut off, or its ``HistoryStream`` has not ended.
  public func finish() throws(HistoryError) {
    if rest.isEmpty { return }
    throw HistoryError(
      line: line,
      message: "the line has no end; the history was cut off or its writer has not finished, so there is no verdict")
  }

  private static func entry(_ text: [UInt8], _ line: Int) throws(HistoryError) -> HistoryEntry {
    do {
      return try EntryFields.entry(of: text)
    } catch {
      throw HistoryError(line: line, message: error.message)
    }
  }
}
