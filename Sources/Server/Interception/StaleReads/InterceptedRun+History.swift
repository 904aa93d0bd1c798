import Coordinator
import Environment
import Items
import Messages
import Settings

extension InterceptedRun {
  /// Never before the rule began: what an earlier rule recorded lacks the writes between the two rules.
  func cutoff(of entry: RuleEntry) -> Instant {
    let now: UInt64 = interceptor.clock.now.nanoseconds
    let delay: UInt64 = Span.milliseconds(UInt64(entry.rule.delayMs)).nanoseconds
    return max(entry.knownSince, Instant(nanoseconds: now - min(now, delay)))
  }

  func hasChangesToHide(_ entry: RuleEntry) -> Bool {
    let reads: [StaleRead] = held.compactMap { StaleRead($0, entry.rule, cutoff: cutoff(of: entry)) }
    return reads.contains { !interceptor.history.hidden(from: $0).isEmpty }
  }

  /// Whether a rule may have to hide this write.
  func mustRecord(_ access: RowAccess) -> Bool {
    access.write != nil && staleRules.contains { $0.covers(table: access.source.tableName) }
  }

  func record(_ part: HeldSubmission, _ outcome: CallOutcome) {
    for (access, answer) in zip(part.accesses, outcome.writeAnswers) where mustRecord(access) {
      // A large or repeated transaction may come back without its images.
      let isWhole: Bool = (answer.old != nil || answer.oldBytes == 0) && (answer.new != nil || answer.newBytes == 0)
      guard isWhole, answer.old != answer.new, let key: RowKey = access.key else { continue }
      let change: RecordedChange = RecordedChange(key: key, old: answer.old, new: answer.new)
      interceptor.history.add(change)
      changes.append(change)
    }
  }
}
