extension RandomAccessCollection where Index == Int {
  /// How many leading elements satisfy `isBefore`, by binary search. It must be false for all elements behind them.
  @inlinable
  public func countBefore(_ isBefore: (Element) -> Bool) -> Int {
    var low = startIndex
    var high = endIndex
    while low < high {
      let middle = (low + high) / 2
      if isBefore(self[middle]) { low = middle + 1 } else { high = middle }
    }
    return low - startIndex
  }
}
