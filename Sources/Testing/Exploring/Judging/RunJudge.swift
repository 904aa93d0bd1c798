internal import CallAnalysis
internal import OS

/// Judges a run by comparing it with the runs without failures. It chooses the judges that fit the case. Pure.
struct RunJudge {
  let baseline: Baseline
  let run: RunRecord
  /// For two different requests.
  var otherOrder: Baseline?

  /// The most telling one comes first.
  var flaws: [Flaw] {
    let own = beforeFollowUp
    let lasting = FollowUpJudge(baseline: baseline, run: run).flaws
    guard let first = lasting.first else { return own }
    let independent = own.filter { !isUnfinishedWork($0) }
    // The work may fail from now on because of that damage. A lock that stays is a mistake of its own.
    let explains = independent.contains { $0.isProven && $0.kind != .checkFailed && $0.kind.severity <= .blockedWork }
    if case .lockWithoutEnd = first.cause { return independent + lasting }
    return explains ? independent : lasting + independent
  }

  /// It only says that a restart which is stuck has not done the rest.
  private func isUnfinishedWork(_ flaw: Flaw) -> Bool {
    guard !run.hasDeliveries, baseline.unbalancedAttribute(in: run) == nil else { return false }
    let isRestartStuck = FollowUpJudge(baseline: baseline, run: run.starts(run.processes.count)).isStuck
    return isRestartStuck && [.halfDone, .neverEnded, .skippedRecords, .failedOnOwnWrite].contains(flaw.kind)
  }

  private var beforeFollowUp: [Flaw] {
    if run.hasTimedOut { return [LockJudge(baseline: baseline, run: run).endlessWait] }
    if run.failures.hasCounterparts { return againstCounterparts }
    return againstUsualRun.map(PageJudge(baseline: baseline, run: run).adjusting)
  }

  private var againstCounterparts: [Flaw] {
    var found = [Counterparts.flaw(of: run, baseline)].compactMap { $0 }
    // After an expiry, other effects may be right, and the user's check does not know that time has passed.
    if run.failures.has(.overtaken) {
      found += [check].compactMap { $0 }
      // Fewer effects show nothing, because the threads race in the usual runs too.
      found += effects.flaws.filter { $0.kind == .appliedTwice }
    }
    return found + [AnswerJudge(baseline: baseline, run: run).mistakeInCode].compactMap { $0 }
  }

  private var againstUsualRun: [Flaw] {
    let data = (data ?? KeptValueJudge(baseline: baseline, run: run).flaw).map(allowingGaps).map(shard.renaming)
    var found = [data.map(namingDestruction)].compactMap { $0 }
    if let objects = ObjectJudge(baseline: baseline, run: run)?.flaw {
      // The item without its object is what makes the tables differ.
      found = objects.kind == .missingObject && objects.isProven ? [objects] : found + [objects]
    }
    found += [check].compactMap { $0 }
    found += effects.flaws
    guard !found.contains(where: \.isProven) else { return found }
    var answer = AnswerJudge(baseline: baseline, run: run).flaw
    if !found.isEmpty, answer?.kind == .wrongAnswer { answer = nil }
    return found + [answer, shard.lateChild, shard.droppedRecords].compactMap { $0 }
  }

  /// For a case whose damage the user accepts. Another answer may follow from that damage, but a crash is news.
  var answerBesideDamage: Flaw? {
    guard !run.hasTimedOut, !run.failures.hasCounterparts, var flaw = AnswerJudge(baseline: baseline, run: run).flaw
    else { return nil }
    guard flaw.kind != .crashed else { return flaw }
    flaw.isProven = false
    flaw.detail += " It may follow from the accepted finding."
    return flaw
  }

  /// Whether a further start could end better once time has passed.
  var mayAwaitLease: Bool {
    if effects.hasPostponed(in: run.processes.count - 1), effects.storedRuns == nil { return true }
    guard !run.failures.hasTwoCopies, !run.hasSucceeded, !run.changes.isEmpty else { return false }
    if run.hasTimedOut { return LockJudge(baseline: baseline, run: run).hasMetLeftItem }
    return RestartJudge(baseline: baseline, run: run).isUnfinished || HandlerJudge(baseline: baseline, run: run).isStuck
  }

  private var effects: EffectJudge { EffectJudge(baseline: baseline, run: run) }
  private var shard: ShardJudge { ShardJudge(baseline: baseline, run: run) }

  private var data: Flaw? {
    if run.failures.work.isMixed { return OrderJudge(baseline: baseline, otherOrder: otherOrder, run: run).flaw }
    if let flaw = HandlerJudge(baseline: baseline, run: run).flaw { return flaw }
    if run.failures.hasSecondCopy {
      let flaws = [StallJudge(baseline: baseline, run: run)?.flaw, RaceJudge(baseline: baseline, run: run).flaw]
      return flaws.compactMap { $0 }.mostTelling
    }
    if let flaw = shard.unreadChild { return flaw }
    if shard.preventsComparison { return nil }
    let all = baseline.deviations(of: run, from: baseline.once)
    if let flaw = reversal(all) { return flaw }
    let success = SuccessJudge(baseline: baseline, run: run)
    if run.failures.runsTwice || run.processes.count == 2 && run.hasSucceeded && effects.hasPostponed(in: 0) {
      return run.hasSucceeded ? success.flaw(baseline.deviations(of: run, from: baseline.twice)) : nil
    }
    // Without a restart, nothing shows whether the damage would last.
    if !run.hasSucceeded, run.processes.count == 1, baseline.record.processes.count == 1 { return nil }
    return run.hasSucceeded ? success.flaw(all) : RestartJudge(baseline: baseline, run: run).flaw
  }

  /// No record of the failure, and no lease, excuses that. Two reversed amounts may be a transfer in the other direction.
  private func reversal(_ all: [Deviation]) -> Flaw? {
    let reversed = all.filter(\.isReversed)
    guard reversed.count == 1, run.struck.contains(where: { $0.kind == .write }), baseline.isIdempotent else {
      return nil
    }
    return Flaw(.halfDone, "The command undid a change that it had not made.", reversed)
  }

  /// Fewer items are left than there were before, and than any runs without failures leave.
  private func namingDestruction(_ flaw: Flaw) -> Flaw {
    let isLostWork = flaw.kind == .halfDone || flaw.isProven && [.writeGivenUp, .failedOnOwnWrite].contains(flaw.kind)
    let fewest = min(0, baseline.record.firstProcess.addedItems * run.processes.count, baseline.record.addedItems)
    guard isLostWork, run.addedItems < fewest, flaw.deviations.contains(where: { $0.measure.form == .item }) else {
      return flaw
    }
    let detail = "The command deleted an item, and what should take its place is not there."
    return Flaw(.dataDestroyed, detail, flaw.deviations)
  }

  /// A skipped order number changes later items, but not how many there are.
  private func allowingGaps(_ flaw: Flaw) -> Flaw {
    let (counters, numbered) = baseline.sequences
    let all = baseline.deviations(of: run, from: run.failures.hasTwoCopies ? baseline.twice : baseline.once)
    let skipped = all.filter { $0.isExcess && counters.contains($0.measure.family) }
    let items = all.filter { $0.measure.form == .item }
    let explained = counters.union(numbered).union(items.map(\.measure.family))
    guard !skipped.isEmpty, items.reduce(0, { $0 + $1.found - $1.expected }) == 0,
      all.allSatisfy({ explained.contains($0.measure.family) })
    else { return flaw }
    return Flaw(
      .appliedTwice, isProven: false, "A counter skipped a number. That is right if gaps are allowed.", skipped)
  }

  /// The user's check may demand exactly one whole run. It then says nothing about other cases.
  private var check: Flaw? {
    guard let end = run.checks.last?.end, !end.isSuccess else { return nil }
    let holds = baseline.record.checks.map(\.end.isSuccess)
    let allowsStarts = run.processes.count == 1 || holds.last == true
    let hasEndedWell = run.failures.hasTwoCopies ? run.hasSucceeded : run.processes.last?.end.isSuccess == true
    if allowsStarts, hasEndedWell || holds.first == true { return Flaw(.checkFailed, "'afterwards' \(end.text).") }
    guard !run.failures.hasTwoCopies, hasEndedWell else { return nil }
    let detail = "'afterwards' \(end.text) after a restart. It also fails if the command simply runs twice."
    return Flaw(.checkFailed, isProven: false, detail)
  }
}
