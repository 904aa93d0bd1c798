/// How long a shard's reader waits before it looks again: not at all behind a full page, a fixed time while records
/// come, then longer and longer.
package struct PollPace: Sendable {
  package static let pageRecordsMax = 1_000
  /// The service ends a page at about this size.
  package static let pageBytesMax: Int = 1 << 20

  /// Between looks while records come.
  var activeMs = 50
  package var idleMsMax = 500
  /// Looks without records before the wait grows.
  var patience = 20
  /// An empty page says only that a portion of the shard has no records. So many in a row count as the end of what an open
  /// shard has: the API gives no better sign.
  package var emptyPagesAtEnd = 4
  /// Between looks at a shard that somebody else reads, too.
  package var besideMs = 200

  private var empty = 0

  package init() {}

  /// Amazon allows five looks a second at a shard, so that fewer leave room for others. How many portions a shard has is
  /// not documented; this many take 15 s.
  package static let amazon: PollPace = {
    var pace = PollPace()
    pace.activeMs = 250
    pace.idleMsMax = 1_000
    pace.patience = 60
    pace.emptyPagesAtEnd = 60
    pace.besideMs = 1_000
    return pace
  }()

  /// Whether the last looks found the end of what the shard has.
  package var isAtEnd: Bool { empty >= emptyPagesAtEnd }

  /// - Parameter records: how many the last look brought.
  package mutating func waitMs(after records: Int) -> Int {
    guard records == 0 else {
      empty = 0
      return records >= Self.pageRecordsMax / 4 ? 0 : activeMs
    }
    empty += 1
    guard empty > patience else { return activeMs }
    return min(idleMsMax, activeMs << min(empty - patience, 8))
  }
}
