internal import CallAnalysis

/// Judges the data of a command that reports success. It must be as it is without failures. Pure.
struct SuccessJudge {
  let baseline: Baseline
  let run: RunRecord

  /// - Parameter all: the deviations from as many runs without failures.
  func flaw(_ all: [Deviation]) -> Flaw? {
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
      let how = run.ownConflicts.isEmpty ? "" : "The retry failed on its own first write. "
      return Flaw(.appliedTwice, how + "The change was made again.", excess + all.filter { !$0.isExcess })
    }
    if let item = run.ownConflicts.first?.item, cause.failure?.hidesEffect == true {
      let detail = "The retry failed on its own first write. The command exited with 0, but its work is not done."
      return Flaw(.failedOnOwnWrite, detail, all, on: item)
    }
    let kind: FindingKind =
      switch (cause.failure, cause.kind) {
      case (.partialBatch, _): .unprocessedDropped
      case (.lateRequest, _): .lostUpdate
      case (.lostAnswer, _) where run.attempts.contains { $0.isRetry && $0.hasWritten }:
        canSeeOwnWrite(cause) ? .failedOnOwnWrite : .wrongResult
      case (_, .write): .writeGivenUp
      case (_, .stream): .skippedRecords
      default: .wrongResult
      }
    let canRecordFailure = !run.failures.steps.allSatisfy { $0.kind.cutsPage || $0.kind == .lateRequest }
    if baseline.unbalancedAttribute(in: run) == nil, canRecordFailure {
      if all.allSatisfy({ $0.expected == 0 && $0.found > 0 }) {
        var flaw = Flaw(kind, isProven: false, "The command did its work, but left something behind.", all)
        flaw.cause = .leftover
        return flaw
      }
      if all.contains(where: { $0.isNew && (cause.kind == .write || $0.measure.form == .item) }) {
        return Flaw(kind, isProven: false, "The command exited with 0. It may have recorded the failure.", all)
      }
    }
    if kind == .writeGivenUp, fillsCache(cause, all) {
      return Flaw(kind, isProven: false, "The command did not store an item that expires. A cache may do that.", all)
    }
    if kind == .writeGivenUp, isMendedByNextRun(all) {
      return Flaw(kind, isProven: false, "The command left an item unfinished, and its next run finished it.", all)
    }
    return Flaw(kind, "The command exited with 0 all the same.", all)
  }

  /// The follow-up has done work of its own, and has also repaired items that a second run usually leaves alone.
  private func isMendedByNextRun(_ all: [Deviation]) -> Bool {
    guard !baseline.isIdempotent, !run.followUps.isEmpty, all.allSatisfy({ $0.measure.form != .item }) else {
      return false
    }
    let families = Set(all.map(\.measure.family))
    let secondRun = RunRecord(attempts: baseline.record.attempts(of: 1))
    let remaining = baseline.deviations(of: run.continued, from: baseline.twice).map(\.measure.family)
    return families.isDisjoint(with: remaining) && families.allSatisfy { baseline.writes(of: $0, in: secondRun) == 0 }
  }

  /// The call asks for the item, so the answer to its retry shows the first attempt's work.
  private func canSeeOwnWrite(_ write: Attempt) -> Bool {
    (run.attempts + baseline.record.attempts).contains { $0.call == write.call && $0.showsItem }
  }

  /// Only an item that expires is missing. The command looks for it first, and answers alike with it and without it.
  private func fillsCache(_ write: Attempt, _ all: [Deviation]) -> Bool {
    guard let item = write.items.first, !write.isConditional, baseline.isIdempotent else { return false }
    let family = baseline.mask.family(of: item)
    let answer = run.processes[write.process].answer ?? ""
    return all.allSatisfy { $0.measure.family == family } && all.contains { $0.measure.form == .item }
      && baseline.mask.times.contains { $0.key.family == family && $0.value > 0 }
      && run.attempts.prefix { $0.call != write.call }.contains { $0.hasSeen(item) }
      && baseline.answers.allSatisfy { $0?.isEmpty == false && $0?.difference(to: answer).changed.isEmpty == true }
  }

  /// Shows also where amounts are random, or are added to a time.
  private var repeatedChange: Flaw? {
    let changes = run.repeatedChanges.compactMap { run.attempts[$0.place].change(of: $0.item) }
    let change = changes.first { change in
      let movesTime = baseline.mask.times.keys.contains {
        $0.family == baseline.mask.family(of: change.item) && change.attributes.contains($0.attribute)
      }
      return movesTime || baseline.mask.effect(of: [change]).keys.contains { baseline.unsteady.contains($0.place) }
    }
    return change.map { Flaw(.appliedTwice, "Both attempts of the call changed the item.", on: $0.item) }
  }
}
