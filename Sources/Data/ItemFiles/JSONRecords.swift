internal import Items

/// DynamoDB JSON as an import reads it: objects `{"Item": {…}}` that follow each other, wherever the lines end.
final class JSONRecords: FileRecordReader {
  private let objects: JSONObjects
  let notes: [String] = []

  init(_ source: any ByteSource) { objects = JSONObjects(text: source, bytesMax: FileLimits.recordBytesMax) }

  func next() throws -> FileRecord? {
    guard let (line, _, text) = try objects.next() else { return nil }
    return switch text {
    case .success(let json): FileRecord(line: line, json: json)
    case .failure(.noObject): FileRecord(line: line, .noObject)
    case .failure(.noEnd): FileRecord(line: line, .noEnd)
    case .failure(.tooLong): FileRecord(line: line, .tooLongInLine)
    }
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
