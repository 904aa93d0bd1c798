internal import Items

/// DynamoDB JSON: one object `{"Item": {…}}` a line.
final class JSONRecords: FileRecordReader {
  private let lines: LineReader
  let notes: [String] = []

  init(_ lines: LineReader) { self.lines = lines }

  func next() throws -> FileRecord? {
    while let line: Line = try lines.next() {
      if line.isTooLong { return FileRecord(line: line.number, .tooLong) }
      guard let first: UInt8 = line.bytes.first(where: { !$0.isBlank }) else { continue }
      guard first == UInt8(ascii: "{") else { return FileRecord(line: line.number, .noObject) }
      return FileRecord(line: line.number, json: line.bytes)
    }
    return nil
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
  static let noObject: RecordFault = RecordFault(
    #"The line is no JSON object. Write each record {"Item":{...}} on one line, without an array around them"#)
  static let otherMembers: RecordFault = RecordFault(
    #"A record needs exactly one member Item and no unknown member, such as {"Item":{"id":{"S":"a"}}} on one line"#)
}

extension UInt8 {
  var isBlank: Bool { self == 0x20 || self == 0x09 }
  var endsLine: Bool { self == 0x0A || self == 0x0D }
}
