internal import CallAnalysis
internal import Items
internal import OS

/// Judges a command that was killed or reported an error, and then started again. Only lasting damage counts. Pure.
struct RestartJudge {
  let baseline: Baseline
  let run: RunRecord

  /// - Parameter all: the deviations from one run without failures.
  func flaw(_ all: [Deviation]) -> Flaw? {
    let hasRecovered = run.processes.last?.end.isSuccess == true
    let unbalanced = baseline.unbalancedAttribute(in: run)
    let isRight = all.isEmpty || !hasRecovered && baseline.deviations(of: run, from: [:]).isEmpty
    if isRight, unbalanced == nil { return nil }
    if holdsLease(all) {
      let detail = "The restart did not finish the work. An item holds a time, so a lease may have to expire first."
      return Flaw(.halfDone, isProven: false, detail, all)
    }
    if let name = unbalanced {
      let detail = "The command only moves '\(name)' between items, but after a restart the total has changed."
      return Flaw(.halfDone, detail, all.filter { $0.measure.attribute == name || $0.measure.form == .item })
    }
    guard hasRecovered else {
      let detail = "The command stopped halfway, and failed again at its restart."
      return Flaw(.halfDone, isProven: baseline.record.hasSucceeded && isBlocked, detail, all)
    }
    return baseline.isIdempotent ? ofIdempotentCommand(all) : ofRepeatingCommand(all)
  }

  /// The last start changed nothing, so further ones would fail alike.
  private var isBlocked: Bool {
    let last = run.attempts.filter { $0.process == run.processes.count - 1 }
    return !last.isEmpty && last.allSatisfy { $0.changes.isEmpty && $0.failure == nil }
  }

  /// It may run any number of times, so the restart must reach the usual result.
  private func ofIdempotentCommand(_ all: [Deviation]) -> Flaw {
    let excess = all.filter(\.isExcess)
    guard excess.isEmpty else { return Flaw(.appliedTwice, "The restart repeated work that was done already.", excess) }
    guard all.contains(where: { $0.expected != 0 }), !all.contains(where: \.isNew) else {
      return Flaw(.halfDone, isProven: false, "The data differs after a restart. It may record the failure.", all)
    }
    let kind: FindingKind = run.attempts.contains { $0.kind == .stream } ? .skippedRecords : .halfDone
    return Flaw(kind, "The restart exited with 0, but the work is not done.", all)
  }

  /// Each start does its work anew. The broken one should have done all of a piece of work, or nothing.
  private func ofRepeatingCommand(_ all: [Deviation]) -> Flaw? {
    if isBlocked {
      return Flaw(.halfDone, "The restart exited with 0, but what the first run left blocks its work.", all)
    }
    let usual = baseline.record.firstProcess.attempts.filter { !baseline.mask.effect(of: $0.changes).isEmpty }
    let groups = Set(usual.map(\.group))
    let broken = run.firstProcess
    guard run.processes.count == 2, groups.count > 1,
      [[:], baseline.once].allSatisfy({ !baseline.deviations(of: broken, from: $0).isEmpty })
    else { return nil }
    let isWhole = baseline.deviations(of: run, from: baseline.twice).isEmpty
    // Stock that was taken belongs to the order that was written with it.
    let takes = baseline.once.contains { $0.key.form == .sum && $0.value < 0 }
    let leavesOrphan = all.contains { $0.isExcess && $0.measure.form == .item }
    guard takes || leavesOrphan || !isWhole else { return nil }
    let isOnePiece = usual.count == 2 && usual.allSatisfy { $0.items.count == 1 }
    let detail = "The first run made only some of its writes, and the restart made all again."
    return Flaw(.halfDone, isProven: takes && isOnePiece && !isWhole, detail, all)
  }

  /// Whether the restart gave way to an unfinished item that has a time in it, other than an expiry that was over.
  private func holdsLease(_ all: [Deviation]) -> Bool {
    let unfinished = Set(all.filter { !$0.isExcess }.map(\.measure.family))
    let last = run.processes.count - 1
    var newest: [ItemName: (attempt: Attempt, change: VersionChange)] = [:]
    for attempt in run.attempts {
      for change in attempt.changes { newest[change.item] = (attempt, change) }
    }
    // The restart read its clock for its last call no earlier than this.
    let asked = run.attempts.dropLast().last?.time ?? 0
    return newest.values.contains { attempt, change in
      guard attempt.process < last, unfinished.contains(baseline.mask.family(of: change.item)) else { return false }
      let tries = run.attempts.filter { $0.process == last && $0.covers(change.item) }
      let isBlind = !tries.isEmpty && tries.allSatisfy { $0.isConditional && $0.hasFailedCondition && !$0.showsItem }
      return change.new?.fields.contains { field in
        let name = String(decoding: field.name, as: UTF8.self).lowercased()
        if let number = field.value["N"]?.text.flatMap(Double.init), let end = baseline.mask.seconds(of: number) {
          let rounding = end == number ? 1 : 0.001
          if attempt.time < end { return asked <= end + rounding && !name.hasPrefix("created") }
        }
        // A time that the restart neither reads nor tests cannot end a lock.
        if isBlind, !tries.contains(where: { $0.condition.lowercased().contains(name) }) { return false }
        return !name.hasPrefix("created") && baseline.mask.hasTime(field.value)
      } == true
    }
  }
}
