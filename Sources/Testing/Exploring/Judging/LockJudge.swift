internal import CallAnalysis

/// Judges a last start that cannot get past what the command has left in the tables. Pure.
struct LockJudge {
  let baseline: Baseline
  let run: RunRecord

  /// A start that gives up at an item makes at most so many calls from there on.
  private static let finalCallsMax = 10
  /// So many calls in a row without a change are a wait.
  private static let waitingCalls = 3

  private var last: [Attempt] { run.attempts(of: run.processes.count - 1) }
  private var hasWaitedOutLease: Bool { run.processes.last?.hasWaitedOutLease == true }

  /// The items that the command has left, and that its last calls have asked for in vain.
  private var obstacles: [(change: VersionChange, write: Attempt)] {
    let asking = last.suffix(Self.finalCallsMax).filter(\.changes.isEmpty)
    let all = run.attempts.flatMap { attempt in attempt.changes.map { (change: $0, write: attempt) } }
    var seen: Set<ItemName> = []
    return all.reversed().filter { change, _ in
      seen.insert(change.item).inserted && change.new != nil && asking.contains { $0.covers(change.item) }
    }
  }

  /// A program may ask only once, and then sleep until the lease is over.
  var hasMetLeftItem: Bool { !obstacles.isEmpty }

  /// The last start has asked for such an item again and again.
  var isWaiting: Bool {
    let idle = last.suffix(Self.waitingCalls).filter { $0.changes.isEmpty && $0.failure == nil }
    return idle.count == Self.waitingCalls && hasMetLeftItem
  }

  /// The lock that an earlier start has left, and that keeps the last one from its work.
  var blocker: (lock: Lock, item: ItemName)? {
    for (change, write) in obstacles where write.process < run.processes.count - 1 {
      let item = change.item
      guard let lock = baseline.lock(on: item), write.group != lock.releasingGroup else { continue }
      let isRefused = last.contains { $0.hasFailedCondition && $0.covers(item) }
      if lock.isTakenAgain || isRefused && last.allSatisfy(\.changes.isEmpty) { return (lock, item) }
    }
    return nil
  }

  /// Time can end what is in the way: it is a lock, or it holds a time.
  var hasMetLease: Bool {
    blocker != nil || obstacles.contains { !leads(in: $0.change).isEmpty }
  }

  /// For a last start that did not end.
  var endlessWait: Flaw {
    let late = "The command did not end in time, so its data was not judged."
    guard isWaiting, let item = obstacles.first?.change.item else { return Flaw(.neverEnded, isProven: false, late) }
    // Some locks end when a waiter has seen no change for a while. A shifted clock does not shorten that.
    let hasWatchedLease = hasWaitedOutLease && run.processes.suffix(1).allSatisfy { $0.seconds >= $0.secondsPassed }
    guard hasWatchedLease || last.suffix(Self.waitingCalls).contains(where: \.hasFailedCondition) else {
      let detail = late + " It keeps reading an item that it left itself."
      return blamingLock(Flaw(.neverEnded, isProven: false, detail, on: item))
    }
    return allowingLease(Flaw(.neverEnded, "The command keeps waiting for an item that it left itself.", on: item))
  }

  /// Says how much time has passed. The flaw is only a suspicion if that was too little for a time in the lock.
  func allowingLease(_ flaw: Flaw) -> Flaw {
    var flaw = blamingLock(flaw)
    if !hasWaitedOutLease, mayStillExpire {
      flaw.isProven = false
      flaw.detail += " The item holds a time, and the command's clock could not be shifted. Set --lease to wait for it."
    } else if hasMetLease, let seconds = run.processes.last?.secondsPassed, seconds > 0 {
      flaw.detail += " That was still so \(Int(seconds.rounded(.up))) s later; --lease lets more time pass."
    }
    return flaw
  }

  private func blamingLock(_ flaw: Flaw) -> Flaw {
    guard let (lock, item) = blocker else { return flaw }
    var flaw = flaw
    flaw.cause = .lockWithoutEnd(lock)
    flaw.item = item
    return flaw
  }

  /// The times in an item, each with the seconds by which it was ahead of the clock.
  private func leads(in change: VersionChange) -> [(attribute: String, seconds: Double)] {
    baseline.mask.values(in: change.new, of: change.item).compactMap { value in
      baseline.mask.times[value.place].map { (value.place.attribute, $0) }
    }
  }

  /// A time in the lock has not come yet, or a condition tests the lock's age.
  private var mayStillExpire: Bool {
    let asked = last.first?.time ?? 0
    let tested = Set(last.flatMap(\.conditionWords))
    return obstacles.contains { change, write in
      leads(in: change).contains {
        $0.seconds > 0 ? asked < write.time + $0.seconds + 1 : tested.contains($0.attribute[...])
      }
    }
  }
}
