internal import OS
internal import Streams

/// Judges from its pages whether a shard has more to give. An empty page says little: many may precede records.
struct ShardBacklog: Sendable {
  private static let recentMs = 3_000

  /// Records from before this time may be unread. Nil once the reader has passed them.
  private var endMs: Int? = EpochTime.nowMs
  private var emptyPages = 0
  private(set) var isBehind = true

  mutating func note(_ page: [ShardRecord]) {
    emptyPages = page.isEmpty ? emptyPages + 1 : 0
    let reachedMs = page.last.map { $0.createdMs + Self.recentMs }
    if page.count >= PollPace.pageRecordsMax / 4 {
      endMs = EpochTime.nowMs
    } else if emptyPages >= ShardReader.emptyPagesAtEnd || reachedMs ?? .min >= endMs ?? .max {
      endMs = nil
    }
    isBehind = endMs != nil || reachedMs ?? .max < EpochTime.nowMs
  }
}
