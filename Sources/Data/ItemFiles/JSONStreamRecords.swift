internal import Items

/// DynamoDB JSON as a bulk put reads it: objects `{"Item": {…}}` that follow each other, wherever the lines end.
final class JSONStreamRecords: FileRecordReader {
  private let source: any ByteSource
  private var piece: [UInt8] = []
  private var position: Int = 0
  private var line: Int = 1
  private var previous: UInt8 = 0
  let notes: [String] = []

  init(_ source: any ByteSource) { self.source = source }

  func next() throws -> FileRecord? {
    while let byte: UInt8 = try peek(), byte.isBlank || byte.endsLine { take(byte) }
    guard let first: UInt8 = try peek() else { return nil }
    let start: Int = line
    guard first == UInt8(ascii: "{") else {
      throw FileFault(stoppedAt: start, "Unexpected token: a record must be an object, without an array around it")
    }
    guard let json: [UInt8] = try object() else { return FileRecord(line: start, .tooLong) }
    return try FileRecord(line: start, strict: json)
  }

  /// The text up to the brace that closes it, or up to where it cannot be a record. Nil if it is whole but too long.
  private func object() throws -> [UInt8]? {
    var (json, braces) = ([UInt8](), JSONBraces())
    let start: Int = line
    while let byte: UInt8 = try peek() {
      take(byte)
      let isTooLong: Bool = json.count >= FileLimits.recordBytesMax
      // Without a closing brace, all further records would count as a part of this one.
      if isTooLong, line > start { throw FileFault(stoppedAt: start, "Unexpected token, or a record over 8 MiB") }
      if !isTooLong { json.append(byte) }
      if braces.isInString, byte.endsLine { break }
      braces.take(byte)
      if braces.depth == 0 { return isTooLong ? nil : json }
    }
    return json
  }

  private func peek() throws -> UInt8? {
    if position == piece.count { (piece, position) = (try source.read(), 0) }
    return piece.isEmpty ? nil : piece[position]
  }

  private func take(_ byte: UInt8) {
    if byte == 0x0D || byte == 0x0A && previous != 0x0D { line += 1 }
    (previous, position) = (byte, position + 1)
  }
}
