internal import Items

/// DynamoDB JSON as an import reads it: objects `{"Item": {…}}` that follow each other, wherever the lines end.
/// If a record has no clear end, reading goes on in the line after its start.
final class JSONRecords: FileRecordReader {
  private let source: any ByteSource
  private var buffer: [UInt8] = []
  private var position = 0
  private var line = 1
  private var previous: UInt8 = 0
  let notes: [String] = []

  init(_ source: any ByteSource) { self.source = source }

  func next() throws -> FileRecord? {
    try skip { $0.isBlank || $0.endsLine }
    guard let first = try peek(0) else { return nil }
    switch first == UInt8(ascii: "{") ? try recordLength() : .failure(.noObject) {
    case .success(let length):
      defer { advance(by: length) }
      return FileRecord(line: line, json: Array(buffer[position..<position + length]))
    case .failure(let fault):
      try skip { !$0.endsLine }
      return FileRecord(line: line, fault)
    }
  }

  /// Looks ahead for the closing brace. It gives up early, because the lines after a broken record are read again.
  private func recordLength() throws -> Result<Int, RecordFault> {
    var (braces, length, spansLines, last) = (JSONBraces(), 0, false, UInt8(ascii: ":"))
    while try peek(length) != nil {
      for byte in buffer[(position + length)...] {
        if braces.depth == 0, length > 0, !byte.isBlank {
          // Other text shows that a stray brace has cut the item short.
          return byte.endsLine || byte == UInt8(ascii: "{") ? .success(length) : .failure(.noEnd)
        }
        if byte.endsLine {
          if braces.isInString || braces.depth > FileLimits.braceDepthMax { return .failure(.noEnd) }
          spansLines = true
        } else if !byte.isBlank {
          if spansLines, byte == UInt8(ascii: "{"), !braces.isInString, !":,[".utf8.contains(last) {
            return .failure(.noEnd)
          }
          last = byte
        }
        guard length < FileLimits.recordBytesMax else { return .failure(.tooLongInLine) }
        braces.take(byte)
        length += 1
      }
    }
    return braces.depth == 0 ? .success(length) : .failure(.noEnd)
  }

  /// - Parameter offset: at most one beyond the bytes that were seen.
  private func peek(_ offset: Int) throws -> UInt8? {
    if position + offset == buffer.count {
      buffer.removeFirst(position)
      position = 0
      buffer += try source.read()
    }
    return position + offset < buffer.count ? buffer[position + offset] : nil
  }

  private func skip(while matches: (UInt8) -> Bool) throws {
    while let byte = try peek(0), matches(byte) { advance(by: buffer[position...].prefix(while: matches).count) }
  }

  private func advance(by count: Int) {
    var (ends, last) = (0, previous)
    for byte in buffer[position..<position + count] {
      if byte == 0x0D || byte == 0x0A && last != 0x0D { ends += 1 }
      last = byte
    }
    (line, previous, position) = (line + ends, last, position + count)
  }
}

extension FileRecord {
  init(line: Int, json: [UInt8]) {
    var (item, isConditional): (EncodedItem?, Bool) = (nil, false)
    do throws(ItemError) {
      try JSONReader.read(json) { (reader: inout JSONReader) throws(ItemError) in
        try reader.beginObject()
        while let name: JSONName = try reader.nextKey() {
          switch name {
          case "Item" where item == nil: item = try reader.readItem()
          case "ConditionExpression", "ExpressionAttributeNames", "ExpressionAttributeValues":
            // Unlike PutItem, the service ignores substitutions without a condition here.
            if name == "ConditionExpression" { isConditional = true }
            try reader.skipValue()
          default: throw ItemError(.validation, RecordFault.otherMembers.cause)
          }
        }
      }
    } catch {
      self.init(line: line, RecordFault(error.message))
      return
    }
    guard let item else {
      self.init(line: line, .otherMembers)
      return
    }
    self.init(line: line, item: item, conditional: isConditional ? json : nil)
  }
}

extension RecordFault {
  static let tooLong: RecordFault = RecordFault("The record is longer than \(FileLimits.recordBytesMax >> 20) MiB")
  static let tooLongInLine = RecordFault("\(tooLong.cause). The rest of the line was skipped")
  static let noEnd = RecordFault(
    "Malformed JSON: the record is not closed, or other text follows it. The rest of the line was skipped")
  static let noObject: RecordFault = RecordFault(
    #"The line is no JSON object. Write records as {"Item":{...}}, without an array around them"#)
  static let otherMembers: RecordFault = RecordFault(
    #"A record needs exactly one member Item and no unknown member, such as {"Item":{"id":{"S":"a"}}}"#)
}

extension UInt8 {
  var isBlank: Bool { self == 0x20 || self == 0x09 }
  var endsLine: Bool { self == 0x0A || self == 0x0D }
}
