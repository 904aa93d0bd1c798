import Bytes
public import Items

/// Makes a ``RangeRead`` of a vector index answer only with its nearest rows.
///
/// ```
/// vector (blob) | count (u8) | cost at most (u64: the bits of a double) | partition? (u64)
/// ```
public struct VectorQuery: Sendable {
  public static let countMax = 100

  public let vector: PackedVector
  public let count: Int
  /// The asker has enough rows that cost no more than this.
  public var costMax = Double.infinity
  /// The ``digest(of:)`` of the value that the read's filter demands of the HASH attribute. It only saves work.
  public let partition: UInt64?

  public init(_ vector: PackedVector, count: Int, partition: AttributeValue?) {
    (self.vector, self.count, self.partition) = (vector, count, partition.map(Self.digest))
  }

  public static func digest(of partition: AttributeValue) -> UInt64 {
    var writer = ByteWriter()
    partition.encode(into: &writer)
    return Hash64.hash(writer.bytes)
  }

  func encode(into writer: inout ByteWriter) {
    writer.blob(vector.bytes)
    writer.u8(UInt8(count))
    writer.u64(costMax.bitPattern)
    writer.optional(partition) { $0.u64($1) }
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    vector = PackedVector(bytes: try reader.blob())
    count = Int(try reader.u8())
    costMax = Double(bitPattern: try reader.u64())
    partition = try reader.optional { (input) throws(MalformedBytes) in try input.u64() }
    guard (1...Self.countMax).contains(count), vector.bytes.count % 4 == 0, vector.length.isFinite else {
      throw MalformedBytes("a search for vectors is out of range")
    }
  }
}
