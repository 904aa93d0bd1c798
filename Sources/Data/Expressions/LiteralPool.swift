internal import Bytes
internal import Items

/// Decodes each large literal of an expression once.
///
/// An expression arrives with a copy of a literal for each use. The uses then share their storage, by which
/// ``ConditionMemo`` knows them.
struct LiteralPool {
  private static let bytesMin: Int = 1 << 10
  /// Room for the 2 MB of values that a request may have.
  private static let countMax: Int = 2 << 10

  /// Ascending by their bytes in the reader. No encoded value is the prefix of another.
  private var known: [(place: Range<Int>, value: AttributeValue)] = []

  mutating func value(from reader: inout ByteReader) throws(MalformedBytes) -> AttributeValue {
    let start: Int = reader.position
    var (low, high): (Int, Int) = (0, known.count)
    while low < high {
      let middle: Int = (low + high) / 2
      let place: Range<Int> = known[middle].place
      let next: Range<Int> = start..<min(start + place.count, reader.end)
      let order: Int = reader.bytes.withUnsafeBufferPointer {
        ByteOrder.compare(UnsafeBufferPointer(rebasing: $0[place]), UnsafeBufferPointer(rebasing: $0[next]))
      }
      if order == 0 {
        _ = try reader.skip(place.count)
        return known[middle].value
      }
      if order < 0 { low = middle + 1 } else { high = middle }
    }
    let value: AttributeValue = try AttributeValue(from: &reader)
    if reader.position - start >= Self.bytesMin, known.count < Self.countMax {
      known.insert((start..<reader.position, value), at: low)
    }
    return value
  }
}
