internal import CallAnalysis
internal import OS

/// Judges a run by comparing it with the runs without failures. Pure.
struct RunJudge {
  let baseline: Baseline
  let run: RunRecord

  private static let refusals: Set<Substring> = ["refused", "rejected", "declined", "denied", "taken", "sorry"]

  /// The most telling one comes first.
  var flaws: [Flaw] {
    if run.hasTimedOut { return [endless] }
    return [data.map(allowingGaps).map(shard.renaming), check, ownWrite, shard.lateChild].compactMap { $0 }
  }

  /// Whether the data was compared, or has passed the user's check.
  var hasJudgedData: Bool {
    guard !run.hasTimedOut else { return false }
    return run.failures.has(.interleaved) || !shard.preventsComparison || run.checks.last?.end.isSuccess == true
  }

  private var shard: ShardJudge { ShardJudge(baseline: baseline, run: run) }

  /// A command that keeps asking for an item without a time in it waits for a lock that cannot expire.
  private var endless: Flaw {
    let last = run.attempts.suffix(10)
    let isStuck = last.count == 10 && last.allSatisfy { $0.changes.isEmpty && $0.failure == nil }
    guard isStuck, let item = last.last(where: \.hasFailedCondition)?.items.first,
      let lock = run.changes.last(where: { $0.item == item })?.new, !baseline.mask.hasTime(lock),
      !lock.texts.contains(where: { $0.lowercased().contains("lease") })
    else { return Flaw(.neverEnded, isProven: false, "The command did not end in time, so its data was not judged.") }
    return Flaw(
      .neverEnded, "The command keeps waiting for an item that it left itself, and that has no expiry.", on: item)
  }

  private var data: Flaw? {
    if run.failures.has(.interleaved) { return RaceJudge(baseline: baseline, run: run).flaw }
    if let flaw = shard.unreadChild { return flaw }
    if shard.preventsComparison { return nil }
    let all = baseline.deviations(of: run, from: baseline.once)
    if let flaw = reversal(all) { return flaw }
    if run.failures.runsTwice {
      return run.hasSucceeded ? success(baseline.deviations(of: run, from: baseline.twice)) : nil
    }
    return run.hasSucceeded ? success(all) : RestartJudge(baseline: baseline, run: run).flaw(all)
  }

  /// A command that reports success must have left the data as it does without failures.
  private func success(_ all: [Deviation]) -> Flaw? {
    guard let cause = run.struck.last else { return nil }
    if all.isEmpty, repeatedChange != nil || baseline.unbalancedAttribute(in: run) == nil { return repeatedChange }
    let excess = all.filter(\.isExcess)
    if let stale = run.struck.first(where: { $0.failure == .staleRead }) {
      // A worker that polls may leave what it has not seen to its next run.
      let later = run.attempts.drop { $0.call != stale.call }.contains(where: \.hasWritten)
      let detail = "The command acted on an old read, and exited with 0."
      return Flaw(later ? .staleWriteBack : .wrongResult, isProven: later || !stale.items.isEmpty, detail, all)
    }
    if !excess.isEmpty, run.struck.contains(where: { $0.kind != .read }) {
      let how = run.retryOnOwnWrite == nil ? "" : "The retry failed on its own first write. "
      return Flaw(.appliedTwice, how + "The change was made again.", excess + all.filter { !$0.isExcess })
    }
    if let (_, item) = run.retryOnOwnWrite, cause.failure?.hidesEffect == true {
      let detail = "The retry failed on its own first write. The command exited with 0, but its work is not done."
      return Flaw(.failedOnOwnWrite, detail, all, on: item)
    }
    let kind: FindingKind =
      switch (cause.failure, cause.kind) {
      case (.partialBatch, _): .unprocessedDropped
      case (.lostAnswer, _) where run.attempts.contains { $0.isRetry && $0.hasWritten }: .failedOnOwnWrite
      case (_, .write): .writeGivenUp
      case (_, .stream): .skippedRecords
      default: .wrongResult
      }
    if baseline.unbalancedAttribute(in: run) == nil {
      if all.allSatisfy({ $0.expected == 0 && $0.found > 0 }) {
        return Flaw(kind, isProven: false, "The command did its work, but left something behind.", all)
      }
      if all.contains(where: { $0.isNew && (cause.kind == .write || $0.measure.form == .item) }) {
        return Flaw(kind, isProven: false, "The command exited with 0. It may have recorded the failure.", all)
      }
    }
    return Flaw(kind, "The command exited with 0 all the same.", all)
  }

  /// No record of the failure, and no lease, excuses that. Two reversed amounts may be a transfer in the other direction.
  private func reversal(_ all: [Deviation]) -> Flaw? {
    let reversed = all.filter(\.isReversed)
    guard reversed.count == 1, run.struck.contains(where: { $0.kind == .write }), baseline.isIdempotent else {
      return nil
    }
    return Flaw(.halfDone, "The command undid a change that it had not made.", reversed)
  }

  /// Shows also where amounts are random.
  private var repeatedChange: Flaw? {
    let applied = Set(run.struck.filter { $0.failure?.hidesEffect == true && !$0.changes.isEmpty }.map(\.call))
    let again = run.attempts.filter { $0.isRetry && applied.contains($0.call) }.flatMap(\.changes)
    let change = again.first { baseline.mask.effect(of: [$0]).keys.contains { baseline.unsteady.contains($0.place) } }
    return change.map { Flaw(.appliedTwice, "Both attempts of the call changed the item.", on: $0.item) }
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

  /// The data may be right, and the caller still be told that a stored change was refused.
  private var ownWrite: Flaw? {
    guard let (place, item) = run.retryOnOwnWrite else { return nil }
    let process = run.attempts[place].process
    let sequel = run.attempts[place...].filter { $0.process == process }
    guard !sequel.contains(where: { $0.hasSeen(item) }), sequel.allSatisfy({ $0.failure == nil }) else { return nil }
    let (result, start) = (run.processes[process], "The write is stored, but its retry failed on it. ")
    if result.end.isSuccess {
      let usual = baseline.record.processes[0].output
      guard process == 0, baseline.mask.masked(result.output) != baseline.mask.masked(usual) else { return nil }
      let hasRefused = showsRefusal(result.output, inPlaceOf: usual)
      let detail =
        hasRefused
        ? "The command printed a refusal."
        : "The command printed something other than usual: see whether it reports a refusal."
      return Flaw(.failedOnOwnWrite, isProven: hasRefused, start + detail, on: item)
    }
    let passesErrorOn = ["ConditionalCheckFailed", "TransactionCanceled", "conditional request failed"].contains {
      result.output.contains($0)
    }
    let detail = passesErrorOn ? "The command passed that error on." : "The command took that for a refusal."
    return Flaw(.failedOnOwnWrite, isProven: !passesErrorOn, start + detail, on: item)
  }

  /// A correct program may log a refusal too, but it still prints all that it usually does.
  private func showsRefusal(_ output: String, inPlaceOf usual: String) -> Bool {
    func counts(_ text: String) -> [Substring: Int] {
      Dictionary(DataMask.words(in: text.lowercased()).map { ($0, 1) }, uniquingKeysWith: +)
    }
    let (found, expected) = (counts(output), counts(baseline.mask.masked(usual)))
    return expected.contains { found[$0] ?? 0 < $1 } && Self.refusals.contains { found[$0] ?? 0 > expected[$0] ?? 0 }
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

extension RunRecord {
  /// The first attempt that failed its condition because the same process had written the item without learning so.
  fileprivate var retryOnOwnWrite: (place: Int, item: ItemName)? {
    for (first, hidden) in attempts.enumerated() where hidden.failure?.hidesEffect == true {
      guard let item = hidden.changes.first?.item else { continue }
      let next = attempts[(first + 1)...].firstIndex {
        $0.process == hidden.process && $0.group == hidden.group && $0.covers(item) && $0.failure == nil
      }
      guard let next, attempts[next].hasFailedCondition else { continue }
      // Otherwise it may be the application's next call, which fails without any failure too.
      if attempts[next].isRetry || hidden.failure != .lateAnswer { return (next, item) }
    }
    return nil
  }
}
