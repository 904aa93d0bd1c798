import Bytes
public import Store

/// The sum of the rows that a ``RangeSumOrder`` names. It is equal on every replica of a shard.
public struct RangeSum: Equatable, Sendable {
  public var sum: UInt64 = 0
  /// The last key of the range; nil if it has no row.
  public var last: [UInt8]?
  /// No row follows the range.
  public var isEnd = true

  /// Reads that part of the view; runs on a thread of its own. `ranges` are those that the shard serves, ascending.
  public static func compute(_ view: StoreView, ranges: [RowRange], _ order: RangeSumOrder) throws -> RangeSum {
    var result = RangeSum()
    var bytes = 0
    for range in ranges where order.after.isEmpty || order.after.lexicographicallyPrecedes(range.upper) {
      // The smallest key after a key is that key with a zero byte appended.
      let isInside = !order.after.isEmpty && !order.after.lexicographicallyPrecedes(range.lower)
      let lower = isInside ? order.after + [0] : range.lower
      try view.scan(from: lower, to: range.upper, reverse: false) { key, value in
        guard bytes < Int(order.bytesMax) else {
          result.isEnd = false
          return .stop
        }
        bytes += key.count + value.count
        result.sum = ShardChecksum.add(key, value, to: result.sum)
        result.last = key
        return .proceed
      }
      if !result.isEnd { break }
    }
    return result
  }
}
