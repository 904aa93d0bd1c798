package import Catalog
package import Messages

/// The times to which a table can be restored.
package struct RestorableTimes: Equatable {
  private static let dayMs: UInt64 = 24 * 60 * 60 * 1_000

  /// The start of a second, as the service shows it.
  package let earliestMs: UInt64
  package let latestMs: UInt64
  /// The first cut may lie within that second.
  private let firstCutMs: UInt64

  package init(_ period: ArchivePeriod, _ recovery: PointInTimeRecovery, nowMs: UInt64) {
    let keptSinceMs: UInt64 = nowMs - min(nowMs, UInt64(recovery.days) * Self.dayMs)
    latestMs = period.latestMs
    firstCutMs = min(latestMs, max(period.earliestMs, recovery.enabledAtMs, keptSinceMs))
    earliestMs = firstCutMs - firstCutMs % 1_000
  }

  /// The time to ask the archive for; nil if `askedMs` is outside.
  package func archiveTime(for askedMs: Int64) -> UInt64? {
    guard askedMs >= earliestMs, askedMs <= latestMs else { return nil }
    return max(UInt64(askedMs), firstCutMs)
  }
}
