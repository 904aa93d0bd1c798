internal import Items

extension ItemRequest {
  private static let substitutedBytesMax: Int = 16 << 20
  /// The expressions of a request have room for about 4,000 placeholders, so smaller values stay within the bound.
  private static let harmlessBytesMax: Int = 4 << 10

  /// Expressions travel to the shards with a copy of a value for each use. Without a bound, one large value that is used
  /// a thousand times would fill the coordinator's memory.
  func checkSubstitutedSize() throws(APIError) {
    guard let values = attributeValues, values.sizeBytes > Self.harmlessBytesMax else { return }
    var bytes: Int = 0
    for text in [conditionExpression, updateExpression, filterExpression, keyConditionExpression] {
      for word in (text ?? []).split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false).dropFirst() {
        let placeholder: [UInt8] = [UInt8(ascii: ":")] + word.prefix(while: Self.isPlaceholderByte)
        bytes += values[placeholder]?.sizeBytes ?? 0
        guard bytes <= Self.substitutedBytesMax else {
          throw .validation("The expressions exceed 16 MB when each placeholder is replaced by its value")
        }
      }
    }
  }

  private static func isPlaceholderByte(_ byte: UInt8) -> Bool {
    Violations.isNameByte(byte) && byte != UInt8(ascii: ".") && byte != UInt8(ascii: "-")
  }
}
