extension [UInt8] {
  /// Nil unless the text consists of pairs of hexadecimal digits, in either case.
  package init?(hexadecimal text: some Collection<UInt8>) {
    let digits = text.compactMap { Character(Unicode.Scalar($0)).hexDigitValue }
    guard digits.count == text.count, digits.count % 2 == 0 else { return nil }
    self = stride(from: 0, to: digits.count, by: 2).map { UInt8(digits[$0] << 4 | digits[$0 + 1]) }
  }

  /// Two digits for each byte, in lower case.
  package var hexadecimal: String { map { UInt64($0).digits(2) }.joined() }
}
