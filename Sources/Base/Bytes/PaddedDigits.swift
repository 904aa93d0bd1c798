extension UInt64 {
  /// The number with leading zeros, so that such texts sort as their numbers do. Letters are lower case.
  public func digits(_ width: Int, radix: Int = 16) -> String {
    let text: String = String(self, radix: radix)
    return String(repeating: "0", count: Swift.max(0, width - text.utf8.count)) + text
  }
}
