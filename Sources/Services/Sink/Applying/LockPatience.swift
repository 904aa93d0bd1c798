package import PostgreSQL

/// How long a batch waits for a row that another transaction holds, before it gives back its own rows and begins again.
///
/// A batch learns step by step which rows it needs, so no order of locks rules out a deadlock. PostgreSQL looks for one
/// only after a second, and only a superuser may shorten that. So a batch waits about as long as it takes to repeat it,
/// and twice as long each time. Of two batches, the one that has given way more often goes on.
package struct LockPatience: Equatable, Sendable {
  /// From here on PostgreSQL finds a deadlock first, with its default `deadlock_timeout`.
  private static let shortMsMax: Int = 1_000
  private static let shortMsMin: Int = 10
  private static let entriesPerMs: Int = 4

  /// That of every other transaction of the sink.
  package static let full: LockPatience = LockPatience(timeoutMs: SessionSettings.lockTimeoutMs)

  /// SQL for whether writes must wait the full time: a trigger may catch the error of a short wait, and lose its own work.
  /// Every trigger of the database counts, because partitions, rules and cascades lead from one table to others.
  package static let hasTriggers: String = "EXISTS (SELECT FROM pg_trigger WHERE NOT tgisinternal)"

  private let timeoutMs: Int

  private init(timeoutMs: Int) {
    self.timeoutMs = timeoutMs < Self.shortMsMax ? timeoutMs : SessionSettings.lockTimeoutMs
  }

  package init(entries: Int) { self.init(timeoutMs: Self.shortMsMin + entries / Self.entriesPerMs) }

  /// That of the next attempt; nil unless `error` ended a short wait. If the lock is granted just as the time runs out,
  /// PostgreSQL may report a cancelled statement (57014).
  package func doubled(after error: PostgresError) -> LockPatience? {
    guard self != .full, !error.isRaised, ["55P03", "57014"].contains(error.sqlState) else { return nil }
    return LockPatience(timeoutMs: 2 * timeoutMs)
  }

  /// Puts it in force for the rest of the transaction.
  package var begin: [Statement] { self == .full ? [] : [setting] }

  /// Returns to the full time.
  package var end: [Statement] { self == .full ? [] : [Self.full.setting] }

  private var setting: Statement { Statement("SET LOCAL lock_timeout = \(timeoutMs)") }
}
