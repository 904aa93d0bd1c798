internal import Environment
internal import History
internal import Synchronization

/// What one loop has measured since it was last asked. The lock is the loop's own but for a moment each second.
final class Meter: Sendable {
  private let tally: Mutex<Tally>
  private let answerWithin: Span
  private let waitingNow = Mutex(Waiting())

  /// What the loop found last.
  var waiting: Waiting { waitingNow.withLock { $0 } }

  func note(_ waiting: Waiting) { waitingNow.withLock { $0 = waiting } }

  /// - Parameter answerWithin: as ``LoadSettings/answerWithin``.
  init(kinds: Int, answerWithin: Span = .milliseconds(UInt64(LoadLimits.goodAnswerMs))) {
    tally = Mutex(Tally(kinds: kinds))
    self.answerWithin = answerWithin
  }

  func record(kind: Int, _ ending: Tally.Ending, latency: UInt64, serviceTime: UInt64?, isMeasured: Bool) {
    let isInTime = latency <= answerWithin.nanoseconds
    tally.withLock {
      $0.record(
        kind: kind, ending, latency: latency, serviceTime: serviceTime, isInTime: isInTime, isMeasured: isMeasured)
    }
  }

  func countRetry() { tally.withLock { $0.countRetry() } }

  func count(capacityUnits: Double) { tally.withLock { $0.count(capacityUnits: capacityUnits) } }

  func append(_ entry: HistoryEntry) { tally.withLock { $0.append(entry) } }

  func append(_ trace: TransactionTrace) { tally.withLock { $0.append(trace) } }

  /// Takes what was measured and leaves `fresh`, which has to be empty. Memory changes hands, so that the loop neither
  /// copies nor clears.
  func exchange(_ fresh: inout Tally) {
    tally.withLock { swap(&$0, &fresh) }
  }
}
