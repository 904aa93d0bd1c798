/// How fast flushes, merges and new log segments may be written. Writes of clients wait behind them on the disk, so they go
/// slowly while the node has room, and faster the less room is left.
enum StoragePace {
  static let bytesPerSecondMin: Int = 20 << 20

  /// Flushes are due at about 45 % of the room, and writes are refused at 100 %.
  private static let percentOfSlowest: Int = 46
  private static let percentOfNoLimit: Int = 66
  private static let percentPerDoubling: Int = 5

  /// Nil: no limit. The log's bound is where its flushes are due, so it counts as half of the log's room.
  static func bytesPerSecond(overlayBytes: Int, logBytes: Int, _ configuration: NodeConfiguration) -> Int? {
    let percent: Int = max(
      100 * overlayBytes / configuration.overlayBytesMax, 50 * logBytes / configuration.journalBytesMax)
    guard percent < percentOfNoLimit else { return nil }
    let (doublings, rest): (Int, Int) = max(percent - percentOfSlowest, 0)
      .quotientAndRemainder(dividingBy: percentPerDoubling)
    return (bytesPerSecondMin << doublings) / percentPerDoubling * (percentPerDoubling + rest)
  }
}
