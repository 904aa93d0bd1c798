internal import Items

/// Values as Ion text. Numbers are decimals, and sets are lists with an annotation.
extension [UInt8] {
  mutating func append(ion value: AttributeValue) {
    switch value {
    case .string(let text): append(ion: text, between: UInt8(ascii: "\""))
    case .number(let number):
      let start: Int = count
      number.append(to: &self)
      if !self[start...].contains(UInt8(ascii: ".")) { append(UInt8(ascii: ".")) }
    case .binary(let bytes):
      self += "{{".utf8
      self += Base64.encode(bytes)
      self += "}}".utf8
    case .bool(let flag): self += flag ? "true".utf8 : "false".utf8
    case .null: self += "null".utf8
    case .stringSet(let texts): append(ion: texts.map(AttributeValue.string), opening: "$dynamodb_SS::[")
    case .numberSet(let numbers): append(ion: numbers.map(AttributeValue.number), opening: "$dynamodb_NS::[")
    case .binarySet(let blobs): append(ion: blobs.map(AttributeValue.binary), opening: "$dynamodb_BS::[")
    case .list(let values): append(ion: values, opening: "[")
    case .map(let map):
      append(UInt8(ascii: "{"))
      for (index, element) in map.elements.enumerated() {
        if index > 0 { append(UInt8(ascii: ",")) }
        append(ionName: element.name)
        append(UInt8(ascii: ":"))
        append(ion: element.value)
      }
      append(UInt8(ascii: "}"))
    }
  }

  private static let keywords: [[UInt8]] = ["null", "true", "false", "nan"].map { [UInt8]($0.utf8) }

  private mutating func append(ion values: [AttributeValue], opening: String) {
    self += opening.utf8
    for (index, value) in values.enumerated() {
      if index > 0 { append(UInt8(ascii: ",")) }
      append(ion: value)
    }
    append(UInt8(ascii: "]"))
  }

  private mutating func append(ionName name: [UInt8]) {
    // `$10` would be the number of a symbol.
    let isPlain: Bool =
      name.first.map { $0 > UInt8(ascii: "9") } == true && name.allSatisfy(\.isOfIonWord)
      && !Self.keywords.contains(name)
    if isPlain { self += name } else { append(ion: name, between: UInt8(ascii: "'")) }
  }

  private mutating func append(ion text: [UInt8], between quote: UInt8) {
    append(quote)
    for byte: UInt8 in text {
      if byte < 0x20 || byte == 0x7F {
        self += ((byte < 16 ? "\\x0" : "\\x") + String(byte, radix: 16)).utf8
      } else {
        if byte == quote || byte == UInt8(ascii: "\\") { append(UInt8(ascii: "\\")) }
        append(byte)
      }
    }
    append(quote)
  }
}

extension UInt8 {
  var isOfIonWord: Bool {
    (0x61...0x7A).contains(self | 0x20) || (0x30...0x39).contains(self) || self == 0x5F || self == 0x24
  }
}
