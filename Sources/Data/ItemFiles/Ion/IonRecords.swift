internal import Items

/// Ion text: structs `{Item: {…}}`. Each is rewritten as DynamoDB JSON, so that one parser checks the values of both formats.
final class IonRecords: FileRecordReader {
  private static let setTypes: [[UInt8]: StaticString] = [
    Array("$dynamodb_SS".utf8): "SS", Array("$dynamodb_NS".utf8): "NS", Array("$dynamodb_BS".utf8): "BS",
  ]
  /// The symbols `$1` to `$9`.
  private static let systemSymbols = [
    "$ion", "$ion_1_0", "$ion_symbol_table", "name", "version", "imports", "symbols", "max_id",
    "$ion_shared_symbol_table",
  ]
  private static let tooDeep: RecordFault = RecordFault("Nesting Levels have exceeded supported limits")

  private let scanner: IonScanner
  /// A malformed record ends the file.
  private let isStrict: Bool
  private var json: JSONWriter = JSONWriter()
  let notes: [String] = []

  init(_ lines: LineReader, isStrict: Bool = false) { (scanner, self.isStrict) = (IonScanner(lines), isStrict) }

  func next() throws -> FileRecord? {
    var line: Int?
    do {
      var token: IonScanner.Token = try scanner.next()
      while token == .word(IonScanner.marker) { token = try scanner.next() }
      if token == .end { return nil }
      (line, scanner.recordBytes, json) = (scanner.lineNumber, 0, JSONWriter())
      try record(token)
      scanner.recordBytes = nil
      if isStrict { return try FileRecord(line: line ?? 0, strict: json.bytes) }
      return FileRecord(line: line ?? 0, json: json.bytes)
    } catch let fault as RecordFault {
      let record: FileRecord = FileRecord(line: line ?? scanner.lineNumber, fault)
      if isStrict, fault != .tooLong, fault != Self.tooDeep { throw FileFault(stoppedAt: record.line, fault.cause) }
      try scanner.recover()
      return record
    }
  }

  private func record(_ first: IonScanner.Token) throws {
    try fields(first) { (name: [UInt8], token: IonScanner.Token) in
      switch String(decoding: name, as: UTF8.self) {
      case "Item", "ExpressionAttributeValues": try fields(token) { try value($1, levels: 1) }
      case "ExpressionAttributeNames": try fields(token) { try text($1) }
      case "ConditionExpression": try text(token)
      default: throw RecordFault.otherMembers
      }
    }
  }

  /// Writes a struct as an object. `write` gets each field's name and the first token of its value.
  private func fields(_ first: IonScanner.Token, _ write: ([UInt8], IonScanner.Token) throws -> Void) throws {
    guard first == .sign(UInt8(ascii: "{")) else { throw unexpected(first, "a struct is missing") }
    json.beginObject()
    try elements(until: UInt8(ascii: "}")) { (token: IonScanner.Token) in
      switch token {
      case .word(let text), .symbol(let text), .string(let text):
        let name = token == .word(text) ? try symbol(text) : text
        guard try scanner.skip(":") else { throw scanner.malformed("a colon is missing") }
        json.key(name)
        try write(name, try scanner.next())
      default: throw unexpected(token, "a field name is missing")
      }
    }
    json.endObject()
  }

  /// Without quotation marks, `$` and digits are the number of a symbol.
  private func symbol(_ word: [UInt8]) throws(RecordFault) -> [UInt8] {
    let digits = word.dropFirst()
    guard word[0] == UInt8(ascii: "$"), !digits.isEmpty, digits.allSatisfy({ $0 >= 0x30 && $0 <= 0x39 }) else {
      return word
    }
    guard let number = Int(String(decoding: digits, as: UTF8.self)), Self.systemSymbols.indices.contains(number - 1)
    else {
      throw scanner.malformed("a field name is the number of an unknown symbol; write the name in quotation marks")
    }
    return Array(Self.systemSymbols[number - 1].utf8)
  }

  private func elements(until closing: UInt8, _ write: (IonScanner.Token) throws -> Void) throws {
    while case let token = try scanner.next(), token != .sign(closing) {
      try write(token)
      // Two bytes of Ion can be ten of JSON.
      guard json.bytes.count <= FileLimits.recordBytesMax else { throw RecordFault.tooLong }
      let after: IonScanner.Token = try scanner.next()
      if after == .sign(closing) { return }
      guard after == .sign(UInt8(ascii: ",")) else {
        throw unexpected(after, "a comma is missing, or a type is not DynamoDB's")
      }
    }
  }

  private func value(_ token: IonScanner.Token, levels: Int) throws {
    guard levels <= ItemLimits.nestingLevelsMax + 1 else { throw Self.tooDeep }
    json.beginObject()
    switch token {
    case .sign(UInt8(ascii: "{")):
      json.key("M")
      try fields(token) { try value($1, levels: levels + 1) }
    case .sign(UInt8(ascii: "[")): try list("L") { try value($0, levels: levels + 1) }
    case .word(let name) where try scanner.skip("::"), .symbol(let name) where try scanner.skip("::"): try set(name)
    case .word(let word) where word.elementsEqual("true".utf8) || word.elementsEqual("false".utf8):
      json.key("BOOL")
      json.bool(word[0] == UInt8(ascii: "t"))
    case .word(let word) where word.elementsEqual("null".utf8) || word.starts(with: "null.".utf8):
      json.key("NULL")
      json.bool(true)
    default:
      let (type, text): (StaticString, [UInt8]) = try scalar(token)
      json.key(type)
      json.string(text)
    }
    json.endObject()
  }

  private func set(_ annotation: [UInt8]) throws {
    guard let type: StaticString = Self.setTypes[annotation], try scanner.skip("[") else {
      throw scanner.malformed("only a list may have an annotation: $dynamodb_SS, $dynamodb_NS or $dynamodb_BS")
    }
    try list(type) { (token: IonScanner.Token) in
      let element: (type: StaticString, text: [UInt8]) = try scalar(token)
      guard element.type.utf8Start[0] == type.utf8Start[0] else {
        throw scanner.malformed("a set has a member of another type")
      }
      json.string(element.text)
    }
  }

  private func list(_ type: StaticString, _ write: (IonScanner.Token) throws -> Void) throws {
    json.key(type)
    json.beginArray()
    try elements(until: UInt8(ascii: "]"), write)
    json.endArray()
  }

  private func text(_ token: IonScanner.Token) throws {
    guard case .string(let text) = token else { throw unexpected(token, "a string is missing") }
    json.string(text)
  }

  /// The type and the text of a string, number or binary.
  private func scalar(_ token: IonScanner.Token) throws(RecordFault) -> (type: StaticString, text: [UInt8]) {
    switch token {
    case .string(let text): return ("S", text)
    case .blob(let digits): return ("B", digits)
    case .word(let word) where word[0] <= UInt8(ascii: "9"): return ("N", try number(word))
    default: throw unexpected(token, "a value of DynamoDB's types is missing; strings take double quotation marks")
    }
  }

  /// A decimal's exponent follows a `d`, `_` may group digits, and an integer may be hexadecimal or binary.
  private func number(_ word: [UInt8]) throws(RecordFault) -> [UInt8] {
    let text = word.filter { $0 != UInt8(ascii: "_") }
    let sign = text.prefix(text[0] == UInt8(ascii: "-") ? 1 : 0)
    let mark = text[sign.count...].prefix(2).map { $0 | 0x20 }
    guard let radix = mark.elementsEqual("0x".utf8) ? 16 : mark.elementsEqual("0b".utf8) ? 2 : nil else {
      return text.map { $0 | 0x20 == UInt8(ascii: "d") ? UInt8(ascii: "e") : $0 }
    }
    let digits = text.dropFirst(sign.count + 2)
    guard digits.allSatisfy(\.isOfIonWord), let value = UInt128(String(decoding: digits, as: UTF8.self), radix: radix)
    else {
      throw scanner.malformed("an integer has a wrong digit, or more than 38 decimal digits")
    }
    return Array(sign) + String(value).utf8
  }

  private func unexpected(_ token: IonScanner.Token, _ what: String) -> RecordFault {
    token == .end ? IonScanner.endsEarly : scanner.malformed(what)
  }
}
