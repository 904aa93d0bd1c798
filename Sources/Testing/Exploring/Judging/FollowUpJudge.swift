internal import CallAnalysis
internal import OS

/// Judges whether the work still succeeds after a case, as it does after runs without failures. Pure.
struct FollowUpJudge {
  private let baseline: Baseline
  private let whole: RunRecord
  /// With its follow-ups, up to the one before Gantry removed a lock.
  private let run: RunRecord

  init(baseline: Baseline, run: RunRecord) {
    self.baseline = baseline
    whole = run.continued
    self.run = whole.starts(whole.processes.prefix { !$0.followsUnlocking }.count)
  }

  private var last: Int { run.processes.count - 1 }
  private var locks: LockJudge { LockJudge(baseline: baseline, run: run) }

  /// The last start has met no failure, and has failed all the same.
  var hasFailed: Bool { run.hasFailedWithoutCause(at: last) }

  /// The last start has failed, or a lock has kept it from its work.
  var isStuck: Bool { hasFailed || leftLock != nil }

  /// A start that hangs without any item in its way would only hang again.
  var mayImproveWithTime: Bool { isStuck && (run.processes[last].end != .timedOut || locks.hasMetLeftItem) }

  /// The lock that a person would have to remove.
  var leftLock: ItemName? {
    guard run.isUndisturbed(at: last), let (lock, item) = locks.blocker else { return nil }
    return lock.isTakenAgain ? item : nil
  }

  /// The last start would succeed after as many runs without failures.
  var shouldSucceed: Bool { baseline.succeeds(afterRuns: run.writingStarts(before: last)) }

  /// The command refuses to do its work twice. The restart has ended just as a second run without failures does, and
  /// has left the same data.
  var isUsualRefusal: Bool {
    let usual = baseline.record
    guard hasFailed, usual.processes.dropFirst().first?.end == run.processes[last].end else { return false }
    let outcomes = [run.attempts(of: last), usual.attempts(of: 1)].map { $0.map { [$0.call.operation, $0.error] } }
    return outcomes[0] == outcomes[1] && baseline.deviations(of: run, from: baseline.twice).isEmpty
  }

  var flaws: [Flaw] {
    guard isStuck else { return [passingFailure].compactMap { $0 } }
    // Otherwise the cause is outside the tables and the mocks.
    guard shouldSucceed, run.writingStarts(before: last) > 0, !run.attempts(of: last).isEmpty else { return [] }
    return [lastingFailure, failureBehindLock].compactMap { $0 }
  }

  private var lastingFailure: Flaw {
    let end = run.processes[last].end
    if end == .timedOut { return locks.endlessWait }
    guard locks.blocker == nil else {
      let detail = "The command left its lock behind, and no later run gets past it."
      return locks.allowingLease(Flaw(.halfDone, detail))
    }
    return locks.allowingLease(unusableData(in: run, "From then on the command fails, though no call is made to fail."))
  }

  /// A lock that stays would hide what else the case has broken.
  private var failureBehindLock: Flaw? {
    guard let unlocked = whole.processes.last, unlocked.followsUnlocking, case .exited(1...) = unlocked.end,
      !whole.attempts(of: last + 1).isEmpty
    else { return nil }
    return unusableData(in: whole, "The command still fails after its lock is removed.")
  }

  /// A later start has succeeded, but no lease explains why an earlier one failed.
  private var passingFailure: Flaw? {
    guard let failed = run.processes.indices.first(where: run.hasFailedWithoutCause),
      baseline.succeeds(afterRuns: run.writingStarts(before: failed)),
      !LockJudge(baseline: baseline, run: run.starts(failed + 1)).hasMetLease
    else { return nil }
    let end = run.processes[failed].end
    let detail = "The next run \(end.text), though no call was made to fail. Only a later one succeeded."
    return Flaw(.crashed, isProven: end != .timedOut && !run.attempts(of: failed).isEmpty, detail)
  }

  private func unusableData(in run: RunRecord, _ detail: String) -> Flaw {
    var flaw = Flaw(.dataDestroyed, detail + " It succeeds after runs without failures.")
    let lastCall = run.attempts(of: run.processes.count - 1).last
    flaw.cause = .unusableData(lastCall: lastCall?.call.operation ?? "")
    return flaw
  }
}

extension RunRecord {
  /// A later start that met no failure, and had the data for itself.
  fileprivate func isUndisturbed(at process: Int) -> Bool {
    process >= (failures.hasSecondCopy ? 2 : 1) && attempts(of: process).allSatisfy { $0.failure == nil }
  }

  fileprivate func hasFailedWithoutCause(at process: Int) -> Bool {
    isUndisturbed(at: process) && !processes[process].end.isSuccess
  }

  func writingStarts(before process: Int) -> Int {
    Set(attempts.filter { $0.process < process && $0.hasWritten }.map(\.process)).count
  }
}
