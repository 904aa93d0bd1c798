internal import CallAnalysis
internal import Items
internal import OS

/// Judges two interleaved copies. If both succeed, they should leave what they leave one after the other. Pure.
struct RaceJudge {
  let baseline: Baseline
  let run: RunRecord

  var flaw: Flaw? {
    guard run.hasSucceeded else { return falseError ?? leftover }
    let all = baseline.deviations(of: run, from: baseline.twice)
    var found = run.outdatedWrites.compactMap { place, item in
      run.attempts[place].hasWritten ? overwrite(run.attempts[place], item, all) : surrender(at: place, item, all)
    }
    let isIdempotent = baseline.isIdempotent
    let excess = all.filter { $0.isExcess && ($0.measure.form == .item || isIdempotent) }
    if !excess.isEmpty { found.append(Flaw(.appliedTwice, "Both copies did work that only one should do.", excess)) }
    // A copy that finds a lock taken may rightly do nothing.
    if !all.isEmpty, !baseline.deviations(of: run, from: baseline.once).isEmpty {
      found.append(Flaw(.wrongResult, isProven: false, "The result depends on how the copies take turns.", all))
    }
    return found.mostTelling
  }

  /// The work of both copies is stored, and no answer was lost. A caller that believes the error does the work again.
  private var falseError: Flaw? {
    // A holder that stalled may rightly say that it has lost its lease.
    guard run.failures.has(.interleaved), baseline.record.hasSucceeded, !run.changes.isEmpty else { return nil }
    let fits = [baseline.once, baseline.twice].map { baseline.deviations(of: run, from: $0).isEmpty }
    guard fits == [false, true] else { return nil }
    var flaw = Flaw(.crashed, "One copy reported an error, although its work is stored and no answer was lost.")
    flaw.cause = .errorForStoredWork
    return flaw
  }

  /// A copy may report a conflict. It should then leave all of its work, or none.
  private var leftover: Flaw? {
    var allowed = [baseline.once, baseline.twice]
    if !run.processes.contains(where: \.end.isSuccess) { allowed.append([:]) }
    let differences = allowed.map { baseline.deviations(of: run, from: $0) }
    guard !differences.contains(where: \.isEmpty) else { return nil }
    return Flaw(.halfDone, isProven: false, "A copy reported an error, but left a part of its work.", differences[0])
  }

  private func overwrite(_ write: Attempt, _ item: ItemName, _ all: [Deviation]) -> Flaw? {
    let family = baseline.mask.family(of: item)
    let start = "One copy read the item, the other changed it, and the first wrote it without noticing."
    let related = all.filter {
      $0.measure.family == family
        || !write.isConditional && $0.measure.form == .item && $0.measure.family.table == family.table
    }
    if !related.isEmpty { return Flaw(.lostUpdate, start, related, on: item) }
    if let name = lostCollection(write, item) {
      return Flaw(.lostUpdate, start + " The other's change of '\(name)' is lost.", on: item)
    }
    let writesInTurn = baseline.record.attempts.contains {
      $0.process > 0 && $0.hasWritten && $0.items.contains { baseline.mask.family(of: $0) == family }
    }
    guard !writesInTurn else {
      // Equal copies write equal values. A writer with another job would lose its change.
      let hasRead = run.attempts.contains { $0.kind == .read && $0.items.contains(item) }
      let isUnsteady = baseline.unsteady.contains { $0.family == family }
      let mayLose = !write.isConditional && (isUnsteady || hasRead && write.call.operation == "PutItem")
      return mayLose ? Flaw(.lostUpdate, isProven: false, start + " Another writer could lose data.", on: item) : nil
    }
    // Two consumers may move one checkpoint to the same place.
    var change = write.change(of: item)
    change?.new = run.changes.last { $0.item == item }?.new
    let isProven = change.map(baseline.mask.replacesData) == true || !baseline.record.hasSucceeded
    guard isProven || !write.isConditional && haveBothWon else { return nil }
    let detail = start + " One after the other, only one of them writes it."
    return Flaw(.lostUpdate, isProven: isProven || isClaim(write, of: item), detail, on: item)
  }

  /// The write marks the item with an owner or a state, and the copy's only other write of it takes that mark away.
  private func isClaim(_ write: Attempt, of item: ItemName) -> Bool {
    let own = run.attempts(of: write.process)
    let writes = own.filter { $0.change(of: item) != nil }
    guard writes.count == 2, writes[0].call == write.call,
      !own.contains(where: { $0.kind == .stream || $0.page?.start != nil })
    else { return false }
    let versions = writes.map { Set(baseline.mask.values(in: $0.change(of: item)?.new, of: item)) }
    return versions[0].subtracting(versions[1]).contains { value in
      let isPosition = value.text.contains(where: \.isNumber) && writes[0].group == writes[1].group
      return value.place.form != .sum && baseline.mask.times[value.place] == nil && !isPosition
    }
  }

  /// A collection that a second run only adds to. This shows a loss also where its members are random.
  private func lostCollection(_ write: Attempt, _ item: ItemName) -> String? {
    let earlier = run.attempts.prefix { $0.call != write.call }
    guard let change = write.change(of: item),
      let look = earlier.lastIndex(where: { $0.process == write.process && $0.hasSeen(item) }),
      let missed = earlier[(look + 1)...].compactMap({ $0.change(of: item) }).first
    else { return nil }
    let family = baseline.mask.family(of: item)
    let usual = baseline.record.attempts(of: 1).flatMap(\.changes).filter {
      baseline.mask.family(of: $0.item) == family
    }
    let grown = ItemRules.grownAttributes(from: usual.first?.old, to: usual.last?.new)
    let last = run.changes.last { $0.item == item }?.new
    return ItemRules.lostAttributes(read: missed.old, missed: change.old, written: last).first {
      grown.contains($0) && !baseline.mask.ignored.contains($0)
    }
  }

  /// Each copy answered as only the first of two runs does.
  private var haveBothWon: Bool {
    run.processes.allSatisfy { result in
      baseline.answers.map { $0?.difference(to: result.answer ?? "").isEmpty } == [true, false]
    }
  }

  private func surrender(at place: Int, _ item: ItemName, _ all: [Deviation]) -> Flaw? {
    let family = baseline.mask.family(of: item)
    let related = all.filter { $0.measure.family == family }
    guard run.attempts[place].hasFailedCondition, !related.isEmpty,
      !run.attempts[(place + 1)...].contains(where: { $0.process == run.attempts[place].process && $0.covers(item) })
    else { return nil }
    return Flaw(
      .writeGivenUp, "One copy failed its condition, did not try again, and exited with 0.", related, on: item)
  }
}
