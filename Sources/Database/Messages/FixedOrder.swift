import Digests
public import Items

/// Places in the hash space that depend on the key alone, so that scans of all tables have one order.
///
/// The hash is the one that the dynalite project found on Amazon: MD5 over "Outliers" and the key. Amazon encodes numbers
/// otherwise, so only a single string or binary gets Amazon's place.
public enum FixedOrder {
  /// Stored. Tables and indexes from this id on use the hash.
  public static var firstTable: TableID { TableID(1 << 31) }

  public static func hash(_ partition: [AttributeValue]) -> UInt64 {
    var message = Array("Outliers".utf8)
    for value in partition {
      switch value {
      case .string(let bytes), .binary(let bytes): message += bytes
      default: KeyCodec.appendPartition(value, to: &message)
      }
    }
    return MD5Digest.hash(message).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
  }
}
