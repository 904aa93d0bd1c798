/// Sums the sizes of a key's values, and compares them with DynamoDB's limits. The key of an index may have several
/// partition values and several sort values.
public struct KeySizes {
  public static let partitionBytesMax = 2_048
  public static let sortBytesMax = 1_024

  private var longestPartitionBytes = 0
  private var partitionBytes = 0
  private var sortBytes = 0

  public init() {}

  public mutating func add(partition bytes: Int) {
    longestPartitionBytes = max(longestPartitionBytes, bytes)
    partitionBytes += bytes
  }

  public mutating func add(sort bytes: Int) { sortBytes += bytes }

  /// Why the key is too long. The texts are DynamoDB's own, missing blank included.
  public var fault: String? {
    if longestPartitionBytes > Self.partitionBytesMax {
      return "Size of hashkey has exceeded the maximum size limit of2048 bytes"
    }
    if partitionBytes > Self.partitionBytesMax {
      return "Aggregated size of all hash keys has exceeded the size limit of 2048 bytes"
    }
    if sortBytes > Self.sortBytesMax {
      return "Aggregated size of all range keys has exceeded the size limit of 1024 bytes"
    }
    return nil
  }
}
