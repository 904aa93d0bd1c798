import Environment
import Messages

/// Decides when the ``Archiver`` looks for a base of one archive in the store, and when that base counts as lost.
struct BaseWatch {
  enum Finding {
    case present
    case missing(ArchiveBase)
    /// The store failed. That says nothing about the bases.
    case unknown
  }

  /// A base that every look since that time has missed.
  private(set) var suspect: (base: ArchiveBase, since: Instant)?
  private(set) var lookAt: Instant = .zero
  private var turn: Int = 0

  private static let interval: Span = .seconds(30)
  private static let suspectInterval: Span = .seconds(1)
  /// A folder may be away for a moment, and a loss ends the period for good.
  private static let patience: Span = .seconds(10)

  /// The shards take turns: an emptied store shows in any base, and S3 charges for each call.
  func dueBase(of parts: [ShardPart], now: Instant) -> ArchiveBase? {
    guard lookAt <= now else { return nil }
    let bases: [ArchiveBase] = parts.compactMap { $0.table.progress?.newestBase }
    return suspect?.base ?? (bases.isEmpty ? nil : bases[turn % bases.count])
  }

  /// True if a base is lost.
  mutating func take(_ finding: Finding, now: Instant) -> Bool {
    guard case .missing(let base) = finding else {
      suspect = nil
      lookAt = now + Self.interval
      turn += 1
      return false
    }
    let since: Instant = suspect?.since ?? now
    suspect = (base, since)
    lookAt = now + Self.suspectInterval
    return now.since(since) >= Self.patience
  }
}
