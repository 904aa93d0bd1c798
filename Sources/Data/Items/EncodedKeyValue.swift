/// An attribute of an encoded item, as far as keys and their checks need it. It shares the item's bytes.
public struct EncodedKeyValue {
  /// Nil if no key may have such a value. It then has no contents and no size.
  public let type: KeyType?
  /// The bytes of a string or binary, or the ordered encoding of a number.
  let contents: ArraySlice<UInt8>
  /// By DynamoDB's rules.
  public let sizeBytes: Int

  /// Whether a key of that type may have it: it must not be empty or too long.
  public func fits(_ type: KeyType, bytesMax: Int) -> Bool {
    self.type == type && sizeBytes > 0 && sizeBytes <= bytesMax
  }
}
