internal import Bytes

/// DynamoDB's item size: names and values, without storage overhead (*DynamoDB Item sizes and formats*, Developer
/// Guide): names, strings and binaries by their bytes, null and boolean 1, a list or map 3 plus 1 for each element plus
/// their contents, a set the sum of its elements.
public enum ItemSize {
  /// DynamoDB's 400 KB. An item's entries in local indexes count too.
  @inlinable public static var bytesMax: Int { 400 << 10 }
  static let containerBytes = 3
  static let elementBytes = 1
}

extension Number {
  /// DynamoDB's size of a number: 1, plus 1 for each pair of significant digits, plus 1 if it is negative, at most 21.
  ///
  /// The documentation says "approximately"; the pairs are those of base 100, aligned to the decimal point (120 and 12
  /// are 1 + 2 and 1 + 1), as public re-implementations measured them against the service.
  public var sizeBytes: Int {
    Self.size(digits: significantDigits, leadingExponent: leadingExponent, isNegative: isNegative)
  }

  static func size(digits: Int, leadingExponent: Int, isNegative: Bool) -> Int {
    guard digits > 0 else { return 1 }
    // An even exponent leaves the first digit alone in its pair.
    let padded = digits + (leadingExponent & 1 == 0 ? 1 : 0)
    return min(21, 1 + (padded + 1) / 2 + (isNegative ? 1 : 0))
  }
}

extension AttributeValue {
  /// The value's size by DynamoDB's rules, in bytes.
  public var sizeBytes: Int {
    switch self {
    case .string(let bytes), .binary(let bytes): bytes.count
    case .number(let number): number.sizeBytes
    case .bool, .null: 1
    case .stringSet(let values), .binarySet(let values): values.reduce(0) { $0 + $1.count }
    case .numberSet(let values): values.reduce(0) { $0 + $1.sizeBytes }
    case .list(let values):
      values.reduce(ItemSize.containerBytes) { $0 + ItemSize.elementBytes + $1.sizeBytes }
    case .map(let map): ItemSize.containerBytes + ItemSize.elementBytes * map.count + map.sizeBytes
    }
  }
}

extension AttributeMap {
  /// The size of an item with these attributes by DynamoDB's rules, in bytes.
  public var sizeBytes: Int { elements.reduce(0) { $0 + $1.name.count + $1.value.sizeBytes } }
}

extension EncodedItem {
  /// The item's size by DynamoDB's rules, in bytes, without decoding it. Malformed bytes count up to the damage.
  public var sizeBytes: Int { bytes.withUnsafeBytes(Self.sizeBytes(of:)) }

  /// The same for an item that lies in a larger buffer.
  public static func sizeBytes(of item: UnsafeRawBufferPointer) -> Int {
    var cursor = EncodedCursor(item.assumingMemoryBound(to: UInt8.self))
    var size = 0
    while !cursor.isAtEnd {
      guard let name = try? cursor.blob(), let value = try? cursor.sizeOfValue(levels: 0) else { return size }
      size += name.count + value
    }
    return size
  }
}

extension EncodedCursor {
  /// Moves past one value and returns its size.
  fileprivate mutating func sizeOfValue(levels: Int) throws(MalformedBytes) -> Int {
    guard levels <= ItemLimits.decodeLevelsMax else { throw MalformedBytes("a value is nested too deeply") }
    switch try tag() {
    case .string, .binary: return try blob().count
    case .number: return try sizeOfNumber()
    case .boolFalse, .boolTrue, .null: return 1
    case .stringSet, .binarySet:
      return try sizeOfElements { (cursor) throws(MalformedBytes) in try cursor.blob().count }
    case .numberSet:
      return try sizeOfElements { (cursor) throws(MalformedBytes) in try cursor.sizeOfNumber() }
    case .list: return try sizeOfList(levels: levels + 1)
    case .map:
      return try ItemSize.containerBytes
        + sizeOfElements { (cursor) throws(MalformedBytes) in
          try ItemSize.elementBytes + cursor.blob().count + cursor.sizeOfValue(levels: levels + 1)
        }
    }
  }

  /// A list can have 400,000 elements, and an update measures its item several times. So the smallest elements cost no call.
  private mutating func sizeOfList(levels: Int) throws(MalformedBytes) -> Int {
    var inner: EncodedCursor = try container()
    var size: Int = ItemSize.containerBytes
    while true {
      if levels <= ItemLimits.decodeLevelsMax { size += inner.sizeOfShortElements() }
      guard !inner.isAtEnd else { return size }
      size += try ItemSize.elementBytes + inner.sizeOfValue(levels: levels)
    }
  }

  /// Moves past booleans, nulls, and strings and binaries with a length of one byte. Returns their size as elements of a list.
  private mutating func sizeOfShortElements() -> Int {
    var next: Int = position
    var size: Int = 0
    while next < end {
      let tag: UInt8 = input[next]
      if tag == ValueTag.string.rawValue || tag == ValueTag.binary.rawValue {
        guard next + 1 < end, case let length = Int(input[next + 1]), length < 0x80, next + 2 + length <= end else {
          break
        }
        next += 2 + length
        size += ItemSize.elementBytes + length
      } else if tag >= ValueTag.boolFalse.rawValue, tag <= ValueTag.null.rawValue {
        next += 1
        size += ItemSize.elementBytes + 1
      } else {
        break
      }
    }
    position = next
    return size
  }

  private mutating func sizeOfElements(
    _ element: (inout EncodedCursor) throws(MalformedBytes) -> Int
  ) throws(MalformedBytes) -> Int {
    var inner = try container()
    var size = 0
    while !inner.isAtEnd { size += try element(&inner) }
    return size
  }

  mutating func sizeOfNumber() throws(MalformedBytes) -> Int {
    guard let measured = Number.measure(ordered: input, at: position, end: end) else {
      throw MalformedBytes("a number is malformed")
    }
    position = measured.end
    return measured.sizeBytes
  }
}
