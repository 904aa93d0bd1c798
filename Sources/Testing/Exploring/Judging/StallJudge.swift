internal import CallAnalysis
internal import Items

/// Judges a copy that stalled while it held a lease, and went on after another copy had taken the lease. Pure.
struct StallJudge {
  private let baseline: Baseline
  private let run: RunRecord
  private let lock: Lock
  /// The calls of the second copy during the stall.
  private let meanwhile: [Attempt]
  /// The place of the call that stalled.
  private let stall: Int

  init?(baseline: Baseline, run: RunRecord) {
    guard run.failures.has(.stalled), let stall = run.attempts.firstIndex(where: { $0.failure != nil }),
      let lock = baseline.lock(guarding: run.failures.steps[0].call)
    else { return nil }
    self.baseline = baseline
    self.run = run
    self.lock = lock
    self.stall = stall
    meanwhile = run.attempts[..<stall].filter { $0.process == 1 }
  }

  private var hasLostLease: Bool {
    let isTaken = meanwhile.flatMap(\.changes).contains { baseline.mask.family(of: $0.item) == lock.family }
    return isTaken && (lock.seconds != nil || lock.excludes(meanwhile, baseline.mask))
  }

  /// The second copy did not get the lease, and a longer stall might change that.
  var isTooShort: Bool {
    guard !hasLostLease, let second = run.processes.dropFirst().first else { return false }
    let wasStillWaiting = run.attempts[stall...].contains { $0.process == 1 }
    let isTimeLeft = lock.seconds.map { $0 > second.secondsPassed } ?? (lock.testsTime && !second.hasWaitedOutLease)
    return wasStillWaiting || isTimeLeft
  }

  /// Nil if the former holder changed nothing that the new one had written.
  var flaw: Flaw? {
    guard hasLostLease else { return nil }
    let written = Set(meanwhile.flatMap(\.allChanges).map(\.item))
    let outdated = run.outdatedWrites
    let late = run.attempts.indices[stall...].filter { run.attempts[$0].process == 0 && run.attempts[$0].hasWritten }
    let flaws = late.flatMap { place in
      run.attempts[place].allItems.filter(written.contains).compactMap { item in
        overwriting(item, by: run.attempts[place], isOutdated: outdated.contains { $0 == (place, item) })
      }
    }
    var flaw = flaws.mostTelling
    flaw?.cause = .formerHolder(lock.family)
    return flaw
  }

  /// - Parameter isOutdated: the former holder had read the item before the new one changed it.
  private func overwriting(_ item: ItemName, by write: Attempt, isOutdated: Bool) -> Flaw? {
    let family = baseline.mask.family(of: item)
    // The release of a lock is no work.
    if family == lock.family, lock.isTakenAgain, write.allChanges.allSatisfy(changesOnlyLock) { return nil }
    let start = "The second copy took the lease and wrote the item. The first one then wrote it too. "
    let related = baseline.deviations(of: run, from: baseline.twice).filter {
      $0.measure.family == family && !lock.contains($0.measure)
    }
    if related.contains(where: \.isExcess) { return Flaw(.appliedTwice, start + "Only one should.", related, on: item) }
    if !related.isEmpty { return Flaw(.lostUpdate, start + "The new holder's change is lost.", related, on: item) }
    guard !write.isConditional else { return nil }
    let change = write.allChanges.first { $0.item == item }
    let mayOnlyAdd = change.map { !replacesText($0) } ?? false
    // Runs in a row show no loss if the lease is never released, because the second one does nothing.
    if isOutdated, !mayOnlyAdd { return Flaw(.lostUpdate, start + "It had read the item before that.", on: item) }
    guard change != nil, !mayOnlyAdd else {
      let detail = start + "That is right if both holders always write the same, or only add."
      return Flaw(.formerHolderWrote, isProven: false, detail, on: item)
    }
    return Flaw(.formerHolderWrote, start + "It replaced a value of the new holder.", on: item)
  }

  private func changesOnlyLock(_ change: VersionChange) -> Bool { lock.attributes.isSuperset(of: change.attributes) }

  /// Numbers do not count. They are right, or they would deviate.
  private func replacesText(_ change: VersionChange) -> Bool {
    baseline.mask.replacedValues(by: change).contains { $0.place.form != .sum }
  }
}
