internal import CallAnalysis
internal import Items
internal import OS

/// Judges two interleaved copies. If both succeed, they should leave what they leave one after the other. Pure.
struct RaceJudge {
  let baseline: Baseline
  let run: RunRecord

  var flaw: Flaw? {
    guard run.hasSucceeded else { return nil }
    let all = baseline.deviations(of: run, from: baseline.twice)
    var found = outdatedWrites.compactMap { place, item in
      run.attempts[place].hasWritten ? overwrite(run.attempts[place], item, all) : surrender(at: place, item, all)
    }
    let isIdempotent = baseline.isIdempotent
    let excess = all.filter { $0.isExcess && ($0.measure.form == .item || isIdempotent) }
    if !excess.isEmpty { found.append(Flaw(.appliedTwice, "Both copies did work that only one should do.", excess)) }
    // A copy that finds a lock taken may rightly do nothing.
    if !all.isEmpty, !baseline.deviations(of: run, from: baseline.once).isEmpty {
      found.append(Flaw(.wrongResult, isProven: false, "The result depends on how the copies take turns.", all))
    }
    return found.first(where: \.isProven) ?? found.first
  }

  /// The writes of the first copy to items that the second has changed since the first last read them.
  private var outdatedWrites: [(place: Int, item: ItemName)] {
    var (readItems, readTables, outdated) = (Set<ItemName>(), Set<String>(), Set<ItemName>())
    var found: [(Int, ItemName)] = []
    for (place, attempt) in run.attempts.enumerated() {
      guard attempt.process == 0 else {
        outdated.formUnion(
          attempt.changes.map(\.item).filter { readItems.contains($0) || readTables.contains($0.table) })
        continue
      }
      if attempt.kind == .write { found += attempt.items.filter { outdated.remove($0) != nil }.map { (place, $0) } }
      guard attempt.kind == .read || attempt.showsItem else { continue }
      readItems.formUnion(attempt.items)
      outdated.subtract(attempt.items)
      if attempt.items.isEmpty { readTables.formUnion(attempt.tables) }
    }
    return found
  }

  private func overwrite(_ write: Attempt, _ item: ItemName, _ all: [Deviation]) -> Flaw? {
    let family = baseline.mask.family(of: item)
    let start = "One copy read the item, the other changed it, and the first wrote it without noticing."
    let related = all.filter {
      $0.measure.family == family
        || !write.isConditional && $0.measure.form == .item && $0.measure.family.table == family.table
    }
    if !related.isEmpty { return Flaw(.lostUpdate, start, related, on: item) }
    let writesInTurn = baseline.record.attempts.contains {
      $0.process > 0 && $0.hasWritten && $0.items.contains { baseline.mask.family(of: $0) == family }
    }
    guard !writesInTurn else {
      let isUnsteady = baseline.unsteady.contains { $0.family == family }
      let mayLose = !write.isConditional && (isUnsteady || write.call.operation == "PutItem")
      return mayLose ? Flaw(.lostUpdate, isProven: false, start + " Another writer could lose data.", on: item) : nil
    }
    // Two consumers may move one checkpoint to the same place.
    var change = write.change(of: item)
    change?.new = run.changes.last { $0.item == item }?.new
    let replaces = (change?.attributes ?? []).contains { name in
      !DataMask.isBookkeeping(name) && change?.old?.member(name).map(baseline.mask.hasTime) == false
    }
    let isProven = replaces || !baseline.record.hasSucceeded
    let isGone = run.changes.last { $0.item == item }?.new == nil
    guard isProven || !write.isConditional && !isGone else { return nil }
    return Flaw(.lostUpdate, isProven: isProven, start + " One after the other, only one of them writes it.", on: item)
  }

  private func surrender(at place: Int, _ item: ItemName, _ all: [Deviation]) -> Flaw? {
    let family = baseline.mask.family(of: item)
    let related = all.filter { $0.measure.family == family }
    guard run.attempts[place].hasFailedCondition, !related.isEmpty,
      !run.attempts[(place + 1)...].contains(where: { $0.process == 0 && $0.covers(item) })
    else { return nil }
    return Flaw(
      .writeGivenUp, "One copy failed its condition, did not try again, and exited with 0.", related, on: item)
  }
}
