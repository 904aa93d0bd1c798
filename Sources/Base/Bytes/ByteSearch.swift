internal import CShims

extension [UInt8] {
  /// Whether `part` occurs in these bytes; an empty part occurs everywhere. Linear in both lengths together.
  public func holds(_ part: [UInt8]) -> Bool {
    withUnsafeBytes { bytes in
      part.withUnsafeBytes { part in gantry_contains(bytes.baseAddress, bytes.count, part.baseAddress, part.count) }
    }
  }

  /// The same as `==`, which compares byte by byte and is many times slower for long arrays.
  public func hasSameBytes(as other: [UInt8]) -> Bool { count == other.count && gantry_same(self, other, count) }
}
