internal import OS
internal import Streams

/// Judges from a shard's pages how far its reader has come. Empty pages may precede records, so one counts only for a
/// reader that was at the end a moment ago.
struct ShardFreshness {
  /// Behind a page with more records, others may be waiting.
  private static let pageRecordsMax = 100
  private static let recent = Duration.seconds(3)

  private var lastAtEnd: ContinuousClock.Instant?
  private var emptyPages = 0

  init(isAtEnd: Bool) { lastAtEnd = isAtEnd ? .now : nil }

  var isAtEnd: Bool { lastAtEnd != nil }

  /// - Returns: the time before which all changes were read; nil if the page does not tell.
  mutating func note(_ page: [ShardRecord]) -> ContinuousClock.Instant? {
    let now = ContinuousClock.now
    if let last = page.last {
      let age = Duration.milliseconds(max(0, EpochTime.nowMs - last.createdMs))
      (lastAtEnd, emptyPages) = (age < Self.recent && page.count <= Self.pageRecordsMax ? now : nil, 0)
      return lastAtEnd ?? now - age
    }
    emptyPages = isAtEnd ? 0 : emptyPages + 1
    let followsEnd = lastAtEnd.map { now - $0 < Self.recent } ?? false
    lastAtEnd = followsEnd || emptyPages >= ShardReader.emptyPagesAtEnd ? now : nil
    return lastAtEnd
  }
}
