extension UInt8 {
  var isDigit: Bool { (0x30...0x39).contains(self) }
  var isLetter: Bool { (0x61...0x7A).contains(self | 0x20) }
  var isAlphanumeric: Bool { isLetter || isDigit }
  /// White space of JSON and XML.
  var isBlank: Bool { self == 0x20 || self == 0x09 || self == 0x0A || self == 0x0D }

  func `is`(_ character: Unicode.Scalar) -> Bool { UInt32(self) == character.value }
}

/// For reading a text from its start.
extension ArraySlice<UInt8> {
  var decoded: String { String(decoding: self, as: UTF8.self) }

  mutating func skip(_ text: String) -> Bool {
    guard starts(with: text.utf8) else { return false }
    self = dropFirst(text.utf8.count)
    return true
  }

  @discardableResult
  mutating func take(while belongs: (UInt8) -> Bool) -> Self {
    let taken = prefix(while: belongs)
    self = self[taken.endIndex...]
    return taken
  }

  mutating func takeNumber(digits: Int = 2, in range: ClosedRange<Int>) -> Int? {
    let text = take { $0.isDigit }
    guard text.count == digits else { return nil }
    let number = text.reduce(0) { $0 * 10 + Int($1 - 0x30) }
    return range.contains(number) ? number : nil
  }
}
