package import Dates

/// A one-dimensional PostgreSQL array in its binary form, built element by element: the column of many rows that one
/// statement writes.
package struct ArrayColumn: Sendable {
  package enum Element: UInt32, Sendable {
    case bytea = 17
    case text = 25
    /// With time zone.
    case timestamp = 1184

    /// The object id of the array of it.
    var arrayOID: UInt32 {
      switch self {
      case .bytea: 1001
      case .text: 1009
      case .timestamp: 1185
      }
    }
  }

  private static let headerBytes = 20
  /// PostgreSQL counts from the year 2000.
  private static let epochMicroseconds: Int64 = 946_684_800_000_000

  let element: Element
  package private(set) var count = 0
  private var body: [UInt8]
  private var hasNull = false

  package init(_ element: Element, capacity: Int = 0) {
    self.element = element
    body = []
    body.reserveCapacity(Self.headerBytes + capacity)
    body.append(contentsOf: repeatElement(0, count: Self.headerBytes))
  }

  package init(_ element: Element, _ elements: [[UInt8]]) {
    self.init(element)
    for bytes in elements { append(bytes) }
  }

  package mutating func append(_ bytes: [UInt8]) {
    appendInteger(UInt32(bytes.count))
    body.append(contentsOf: bytes)
    count += 1
  }

  package mutating func append(_ text: String) {
    appendInteger(UInt32(text.utf8.count))
    body.append(contentsOf: text.utf8)
    count += 1
  }

  /// Nil is NULL.
  package mutating func append(time: Timestamp?) {
    guard let time else { return append(nil) }
    appendInteger(8)
    withUnsafeBytes(of: (time.microseconds - Self.epochMicroseconds).bigEndian) { body.append(contentsOf: $0) }
    count += 1
  }

  /// Nil is NULL.
  package mutating func append(_ bytes: [UInt8]?) {
    if let bytes { return append(bytes) }
    appendInteger(.max)
    hasNull = true
    count += 1
  }

  private mutating func appendInteger(_ value: UInt32) {
    withUnsafeBytes(of: value.bigEndian) { body.append(contentsOf: $0) }
  }

  /// Dimensions, whether there is a NULL, the elements' type, their number, the first index; then the elements.
  package var binary: [UInt8] {
    let header: [UInt32] = [count == 0 ? 0 : 1, hasNull ? 1 : 0, element.rawValue, UInt32(count), 1]
    var bytes = body
    for (index, field) in header.enumerated() {
      for byte in 0..<4 { bytes[4 * index + byte] = UInt8(truncatingIfNeeded: field >> (24 - 8 * UInt32(byte))) }
    }
    if count == 0 { bytes.removeLast(8) }
    return bytes
  }
}
