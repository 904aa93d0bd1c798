internal import Environment

/// Operations of one loop, or of all, that were due and have no answer at a moment.
struct Waiting: Sendable, Equatable {
  var operations = 0
  /// Those of them that were not sent yet: no client was free, or their key was busy.
  var unsent = 0
  /// When the one was due that waits longest.
  var oldest: Instant?

  mutating func add(_ other: Waiting) {
    operations += other.operations
    unsent += other.unsent
    oldest = [oldest, other.oldest].compactMap(\.self).min()
  }
}

extension Backlog {
  init(_ waiting: Waiting, at now: Instant) {
    self.init(
      operations: waiting.operations, unsent: waiting.unsent,
      longestMs: waiting.oldest.map { $0 < now ? now.since($0).milliseconds : 0 } ?? 0)
  }
}
