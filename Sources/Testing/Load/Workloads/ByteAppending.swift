/// Request bodies are made by appending bytes: templates known at compile time, then what differs.
extension [UInt8] {
  @inline(__always) mutating func append(_ text: StaticString) {
    append(contentsOf: UnsafeBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
  }

  /// With zeros before it, for at least `width` digits.
  mutating func append(decimal value: UInt64, digits width: Int = 1) {
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 20) { digits in
      var rest = value
      var start = 20
      repeat {
        start -= 1
        digits[start] = UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest % 10)
        rest /= 10
      } while rest > 0
      if width > 20 - start { append(contentsOf: repeatElement(UInt8(ascii: "0"), count: width - (20 - start))) }
      append(contentsOf: UnsafeBufferPointer(rebasing: digits[start...]))
    }
  }

  mutating func append(_ value: Int, digits: Int) { append(decimal: UInt64(value), digits: digits) }

  /// Text that needs no escapes in JSON.
  mutating func append(plain text: String) { append(contentsOf: text.utf8) }
}
