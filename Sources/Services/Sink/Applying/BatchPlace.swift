package import Dates
package import PostgreSQL

/// Where a batch comes from, and the statement that proves that it still may be applied.
package struct BatchPlace: Sendable {
  package var stream: String
  package var shard: String
  /// Moves the checkpoint to the end of the entries, under the lease's number. It changes exactly one row, or the lease
  /// has gone to somebody else.
  package var fence: @Sendable (ArraySlice<BatchEntry>) -> Statement
  /// Whether changes with the mirror's own version are applied again: for dead letters that are tried anew.
  package var repeats: Bool
  /// How often they were tried anew before.
  package var attempts: Int
  /// Of a load that mends a gap: the newest change that the stream had told before. What the load finds changed was written
  /// after it.
  package var lastTold: Timestamp?
  /// Rows whose items are gone: they go too, unless other items are these rows now.
  package var abandoned: [RowName]
  /// Whether they also go where their items are there but were refused, so that the rows are out of date.
  package var evictsRefused: Bool
  /// Whether other batches of the table wait meanwhile, so that no new item takes an abandoned row unseen.
  package var isExclusive: Bool

  package init(
    stream: String, shard: String, fence: @escaping @Sendable (ArraySlice<BatchEntry>) -> Statement,
    repeats: Bool = false, attempts: Int = 0, lastTold: Timestamp? = nil, abandoned: [RowName] = [],
    evictsRefused: Bool = false, isExclusive: Bool = false
  ) {
    self.stream = stream
    self.shard = shard
    self.fence = fence
    self.repeats = repeats
    self.attempts = attempts
    self.lastTold = lastTold
    self.abandoned = abandoned
    self.evictsRefused = evictsRefused
    self.isExclusive = isExclusive
  }
}
