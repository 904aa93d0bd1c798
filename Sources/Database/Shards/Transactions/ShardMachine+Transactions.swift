import Catalog
import Environment
import Expressions
import Items
public import Messages
public import Raft

/// What a leader decides about a request of a feature.
public enum FeatureVerdict: Sendable {
  /// Append the entries, and answer once the last one is applied. Without an answer, applying that entry makes it.
  case propose([any ShardEntry], answer: Answer?)
  /// Nothing to append. As in ``WriteVerdict/answer(_:after:)``.
  case answer(Answer, after: LogIndex?)
  case refuse(Refusal)
  /// Nothing is decided yet (``TransactionProgress``).
  case unfinished

  /// An answer and no refusal, so that a delayed copy of the request gets the same (TRAPS 36).
  public static var draining: FeatureVerdict { .answer(TransactionAnswer.draining.encoded, after: nil) }
}

/// How a leader evaluates the writes of transactions.
extension ShardMachine {
  /// - Parameter entryBytesMax: changes beyond this size are spread over several entries.
  public func evaluate(
    _ request: PrepareTransaction, entryBytesMax: Int, progress: TransactionProgress = TransactionProgress()
  ) -> FeatureVerdict {
    guard stage == .open else { return .draining }
    // The lock of another attempt with the same token is no conflict: a request must not be cancelled by its own repeat.
    for action in request.actions {
      guard let lock = locks[action.write.key], lock.home == request.home, lock.owner != request.id else { continue }
      return .answer(TransactionAnswer.pending.encoded, after: nil)
    }
    return evaluate(request.actions, of: request.id, progress) { changes in
      Self.lock(changes.parts(bytesMax: entryBytesMax), for: request.id, home: request.home)
    }
  }

  public func evaluate(
    _ request: WriteTogether, timeMs: UInt64, entryBytesMax: Int, progress: TransactionProgress = TransactionProgress()
  ) -> FeatureVerdict {
    if let token = request.token {
      do {
        let known: TransactionAnswer? = try tokens.answer(to: token) ?? (tokens.isProposed(token) ? .pending : nil)
        if let known { return .answer(known.encoded, after: nil) }
      } catch {
        return .refuse(unreadable(error))
      }
    }
    return evaluate(request.actions, of: request.id, progress) { changes in
      var commit: WriteItems = WriteItems(
        id: request.id, token: request.token, time: versionTime(of: changes, atMs: timeMs), changes: changes)
      guard changes.count > 1, changes.sizeHint > entryBytesMax else { return [commit] }
      // If the last entry is lost, the locks have no record in this shard and count as aborted.
      commit.changes = []
      return Self.lock(changes.parts(bytesMax: entryBytesMax), for: request.id, home: changes[0].key.hash) + [commit]
    }
  }

  /// Repeats add nothing to the log, so they cannot use up the reserve of a full disk (TRAPS 38).
  public func evaluate(_ request: FinishTransaction, timeMs: UInt64) -> FeatureVerdict {
    let release: LogIndex? = locks.releases[request.id]
    guard release == nil, locks.hasLocks(of: request.id) else {
      return .answer(TransactionAnswer.done.encoded, after: release)
    }
    let time: UInt64? = request.commits ? versionTime(of: locks.changes(of: request.id), atMs: timeMs) : nil
    return .propose([UnlockItems(id: request.id, commits: request.commits, time: time)], answer: nil)
  }

  private static func lock(_ parts: [[PlannedChange]], for id: TransactionID, home: UInt64) -> [any ShardEntry] {
    parts.enumerated().map { LockItems(id: id, home: home, part: UInt8($0.offset), changes: $0.element) }
  }

  /// A hybrid time above every version of these items; nil if none has replicas in other regions.
  private func versionTime(of changes: [PlannedChange], atMs timeMs: UInt64) -> UInt64? {
    var time: UInt64?
    for change in changes {
      guard let table = tables[change.key.table], table.hasVersions else { continue }
      time = regions.nextTime(in: table, atMs: timeMs)
    }
    return time
  }

  /// Evaluates every action, so that a cancellation can name all its reasons.
  private func evaluate(
    _ actions: [TransactionAction], of id: TransactionID, _ progress: TransactionProgress,
    entries: ([PlannedChange]) -> [any ShardEntry]
  ) -> FeatureVerdict {
    guard (1...TransactionLimits.itemsMax).contains(actions.count) else {
      return .refuse(.failed("A transaction needs 1 to \(TransactionLimits.itemsMax) actions."))
    }
    if let verdict: FeatureVerdict = advance(progress, actions, of: id) { return verdict }
    var plan: TransactionPlan = TransactionPlan()
    for (place, action) in actions.enumerated() {
      if isLocked(action, against: id) {
        Probes.hit(.transactionMeetsALock)
        plan.add(action, EvaluatedAction(finding: .conflict))
        continue
      }
      plan.after = max(plan.after, proposed[action.write.key.bytes]?.index ?? 0)
      var result: EvaluatedAction? = stillValid(progress, action, at: place)
      // An item that was written between the steps is evaluated again. Many large ones would hold the loop: they conflict.
      if result == nil, plan.repeatedBytes < TransactionPlan.repeatedBytesMax {
        if let refusal: Refusal = evaluate(action, into: &result) { return .refuse(refusal) }
        plan.repeatedBytes += result?.bytes ?? 0
        if action.write.condition?.isCheap == false { plan.repeatedBytes += TransactionPlan.repeatedBytesMax / 4 }
      }
      plan.add(action, result ?? EvaluatedAction(finding: .conflict))
      guard plan.bytes <= TransactionLimits.bytesMax else {
        return .answer(.refused(.invalid(TransactionLimits.tooLarge)), after: plan.after)
      }
    }
    guard plan.changes.count == actions.count else { return .answer(plan.cancellation.encoded, after: plan.after) }
    let made = entries(plan.changes)
    // A large transaction in one shard takes locks too.
    guard stage == .open || made.count == 1 else { return .draining }
    return .propose(made, answer: TransactionAnswer.findings(plan.findings).encoded)
  }
}

/// The findings and changes of the actions that were evaluated so far.
private struct TransactionPlan {
  var findings: [ItemFinding] = []
  var changes: [PlannedChange] = []
  /// The newest proposal that a finding rests on; 0 if there is none.
  var after: LogIndex = 0
  var bytes: Int = 0
  private var imageBytes: Int = 0
  /// Of items that the last step has evaluated again.
  var repeatedBytes: Int = 0
  static let repeatedBytesMax: Int = 256 << 10

  mutating func add(_ action: TransactionAction, _ result: EvaluatedAction) {
    let finding: ItemFinding = result.finding
    bytes += result.bytes
    guard let answer = finding.answer else { return findings.append(finding) }
    imageBytes += (answer.old?.bytes.count ?? 0) + (answer.new?.bytes.count ?? 0)
    findings.append(imageBytes <= TransactionLimits.bytesMax ? finding : .passed(answer.withoutImages))
    changes.append(
      PlannedChange(key: action.write.key, writes: result.writes, image: result.image, answer: answer.withoutImages))
  }

  var cancellation: TransactionAnswer {
    .findings(findings.map { finding in finding.answer.map { .passed($0.withoutImages) } ?? finding })
  }
}
