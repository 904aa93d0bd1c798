internal import Synchronization

/// Knows when each tag last changed. An entry is valid if none of its tags has changed since its read began.
///
/// An invalidation changes only the ledger. So a store cannot lose it, and a slow fill cannot undo it.
package final class CacheLedger: Sendable {
  struct Moment {
    /// Names a period without a gap in the news. Entries of other periods are never read.
    let epoch = UInt64.random(in: .min ... .max)
    let source: String
    var version = 0
  }

  private struct Period {
    var now: Moment
    var changes: [Int: Int] = [:]
    var heardAt: ContinuousClock.Instant?

    var isCurrent: Bool { heardAt.map { .now - $0 < CacheLimits.silenceMax } ?? false }
  }

  private let period = Mutex<Period?>(nil)

  package init() {}

  /// Drops every entry. From now on, the caller reports all changes of the source.
  package func begin(source: String) { period.withLock { $0 = Period(now: Moment(source: source)) } }

  package func end() { period.withLock { $0 = nil } }

  /// - Parameter time: every change before it has now been reported.
  package func invalidate(_ tags: [Int], upTo time: ContinuousClock.Instant) {
    period.withLock { period in
      period?.heardAt = time
      guard !tags.isEmpty, let last = period?.now.version else { return }
      period?.now.version = last + 1
      for tag in tags { period?.changes[tag] = last + 1 }
    }
  }

  var now: Moment? { period.withLock { $0?.now } }

  func isValid(tags: [Int]?, version: Int, epoch: UInt64) -> Bool {
    period.withLock { period in
      guard let period, period.isCurrent, period.now.epoch == epoch else { return false }
      return tags?.allSatisfy { period.changes[$0, default: 0] <= version } ?? (period.now.version == version)
    }
  }
}
