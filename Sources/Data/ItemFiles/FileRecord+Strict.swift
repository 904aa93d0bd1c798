internal import Items

extension FileRecord {
  /// Throws if the record is malformed: DynamoDB's bulk put reads no further then. The causes begin as its own do.
  init(line: Int, strict json: [UInt8]) throws(FileFault) {
    self.init(line: line, json: json)
    if case .success = item, conditional == nil { return }
    do { try JSONReader.read(json) { (reader: inout JSONReader) throws(ItemError) in try reader.skipValue() } } catch {
      let isCutOff: Bool = error.message.contains("ends early") || error.message.contains("has no end")
      throw FileFault(stoppedAt: line, "Unexpected \(isCutOff ? "end of item" : "token"). \(error.message)")
    }
    do {
      deepItem = try JSONReader.read(json) { (reader: inout JSONReader) throws(ItemError) -> [UInt8]? in
        try Self.checkMembers(&reader).map { json[$0].filter { !$0.endsLine } }
      }
    } catch { throw FileFault(stoppedAt: line, error.message) }
  }

  /// Returns where the item lies, if it is nested too deeply.
  private static func checkMembers(_ reader: inout JSONReader) throws(ItemError) -> Range<Int>? {
    var (hasItem, deep): (Bool, Range<Int>?) = (false, nil)
    try reader.beginObject()
    while let name: JSONName = try reader.nextKey() {
      let (kind, start): (JSONKind, Int) = (try reader.peek(), reader.position)
      switch name {
      case "Item" where hasItem: throw malformed("Expected character '}': a record has only one Item")
      case "Item" where kind != .object: throw malformed("Expected character '{' after Item")
      case "Item":
        hasItem = true
        if try isTooDeep(&reader) { deep = start..<reader.position }
      case "ConditionExpression" where kind != .string && kind != .null:
        throw malformed("Expected a quoted char sequence as ConditionExpression")
      case "ConditionExpression", "ExpressionAttributeNames", "ExpressionAttributeValues": try reader.skipValue()
      default: throw malformed("Unexpected top-level field. \(RecordFault.otherMembers.cause)")
      }
    }
    guard hasItem else { throw malformed("Expected 'Item' top level container") }
    return deep
  }

  /// Reads the item. Throws if a value has no type, or is not written as its type.
  private static func isTooDeep(_ reader: inout JSONReader) throws(ItemError) -> Bool {
    do { _ = try reader.readItem() } catch {
      if error.kind == .serialization {
        let isOfBinary: Bool = error.message.contains("Base64") || error.message.contains("base 64")
        throw isOfBinary ? malformed("Expected a binary value in base64") : error
      }
      if error.message.hasPrefix("The parameter cannot be converted to a numeric") {
        throw malformed("Expected a valid numeric value")
      }
      if error.message.hasPrefix("Supplied AttributeValue is empty") {
        throw malformed("Expected DynamoDB type to be one of S, N, B, BOOL, NULL, M, L, SS, NS and BS")
      }
      return error.message.hasPrefix("Nesting Levels")
    }
    return false
  }

  private static func malformed(_ cause: String) -> ItemError { ItemError(.serialization, cause) }
}

extension FileFault {
  init(stoppedAt line: Int, _ cause: String) {
    self.init("\(cause). Remainder of the file will not be processed")
    self.line = line
  }
}
