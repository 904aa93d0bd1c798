internal import CallAnalysis
internal import OS

/// Why a case did not happen as its name says, or could not be judged. Such a case never holds. Pure.
enum UnmetCase: String, Sendable, CaseIterable {
  case failedEarly = """
    the command failed before it came to that call, though no call was made to fail. An earlier run may have left a \
    file; let --before remove it
    """
  case callNotMade = "the command did not make that call this time. Let it make the same calls in each run"
  case timeNotPassed = """
    the item's time to live could not pass, because the command's clock could not be shifted. Give the item a life of a \
    few seconds, or let --before store one that has expired
    """
  case timedOut = "the command did not end in time, so its data could not be checked"
  case stillRetrying = """
    the command's SDK was still retrying when its time ran out. Let it make two attempts, as AWS_MAX_ATTEMPTS does for \
    current SDKs
    """
  case copiesApart = """
    the second copy did not get to the same work while the first one waited. Two copies may need the same port or \
    file; explore a server with --service
    """
  case requestsApart = """
    the second request did not get to its work while the first one waited. The service may handle one request at a \
    time; give it threads or workers
    """
  case leaseNotOver = "the lease outlasted the stall. Set --lease above the lease's time, or shorten the lease"
  case handlerStopped = """
    the handler was stopped before it had finished the repeated batch. Wait for the trigger after SIGTERM, or make \
    'gantry trigger' itself the command
    """
  case handlerUnseen = "the handler writes to no table and no mock. Check what it does with --afterwards"
  case restartWithoutCalls = """
    the next start failed before its first call. An earlier one may have left a file or a port in use
    """
  case restartFailed =
    "the next start failed, and nothing shows that the data is still usable. Replay the case to see why"
  case stillLocked =
    "the next start was still locked out. Set --lease above the lease's time, so that Gantry waits for it"
  case shardLeftToRestart = """
    the command left the new shard to a restart, which did its other work anew. Check such data with --afterwards
    """
  case unfinishedTest = "the test ended with an error, and left its work unfinished"
  case notCompared = "the result could not be compared"

  /// The command itself is broken in this case, so no similar case can stand for it.
  var mayBeDamage: Bool {
    [.failedEarly, .timedOut, .restartWithoutCalls, .restartFailed, .stillLocked].contains(self)
  }

  /// A busy machine can cause it.
  var mayBeChance: Bool { [.callNotMade, .copiesApart, .requestsApart].contains(self) }

  /// Nil if the case has happened and can be judged, or if its failure could not change its call.
  init?(_ run: RunRecord, _ baseline: Baseline) {
    let reason =
      run.hasMetFailures
      ? Self.ofNextStart(run, baseline) ?? Self.ofMeeting(run, baseline) ?? Self.ofData(run, baseline)
      : Self.ofMiss(run)
    guard let reason else { return nil }
    self = reason
  }

  /// The user's check counts even if the two pieces of work have not met.
  func preventsJudging(_ run: RunRecord, _ baseline: Baseline) -> Bool {
    guard self == .copiesApart || self == .requestsApart else { return false }
    return !RunJudge(baseline: baseline, run: run).flaws.contains { $0.kind == .checkFailed }
  }

  private static func ofMiss(_ run: RunRecord) -> UnmetCase? {
    if run.struck.isEmpty, !run.processes[0].end.isSuccess { return run.hasTimedOut ? .timedOut : .failedEarly }
    if run.hasLackedTime { return .timeNotPassed }
    let isEachCallMade = run.failures.steps.allSatisfy { step in run.attempts.contains { $0.call == step.call } }
    return isEachCallMade ? nil : .callNotMade
  }

  private static func ofNextStart(_ run: RunRecord, _ baseline: Baseline) -> UnmetCase? {
    let judge = FollowUpJudge(baseline: baseline, run: run)
    if judge.leftLock != nil { return .stillLocked }
    // A follow-up shows nothing where as many runs without failures fail too.
    let isRestart = run.followUps.isEmpty
    guard judge.hasFailed, judge.shouldSucceed || isRestart && !judge.isUsualRefusal else { return nil }
    let whole = run.continued
    if whole.processes.last?.end == .timedOut { return .timedOut }
    return whole.attempts(of: whole.processes.count - 1).isEmpty ? .restartWithoutCalls : .restartFailed
  }

  private static func ofMeeting(_ run: RunRecord, _ baseline: Baseline) -> UnmetCase? {
    if run.failures.hasSecondCopy {
      guard haveCopiesMet(run) else { return run.failures.work.isRequest ? .requestsApart : .copiesApart }
      return StallJudge(baseline: baseline, run: run)?.isTooShort == true ? .leaseNotOver : nil
    }
    if run.failures.steps.contains(where: \.kind.repeatsBatch), run.hasSucceeded, !hasRepeated(run) {
      return .handlerStopped
    }
    guard run.hasDeliveries, run.checks.isEmpty else { return nil }
    let handling = baseline.record.firstProcess.attempts.drop { $0.delivery == nil }
    let isSeen = handling.contains(where: \.hasWritten) || run.struck.contains { $0.kind == .write }
    return isSeen ? nil : .handlerUnseen
  }

  private static func ofData(_ run: RunRecord, _ baseline: Baseline) -> UnmetCase? {
    if run.hasTimedOut { return isStillRetrying(run) ? .stillRetrying : .timedOut }
    guard Counterparts.areWhole(in: run), run.unmocked.isEmpty else { return .notCompared }
    if isUnfinishedTest(run, baseline) { return .unfinishedTest }
    let isChecked = run.checks.last?.end.isSuccess == true
    return ShardJudge(baseline: baseline, run: run).preventsComparison && !isChecked ? .shardLeftToRestart : nil
  }

  /// Its last call has got more attempts than Gantry asks for, and all were made to fail.
  private static func isStillRetrying(_ run: RunRecord) -> Bool {
    guard let last = run.attempts.last, last.failure != nil else { return false }
    return run.attempts.count { $0.call == last.call } > ExploreLimits.askedAttempts
  }

  /// A whole test gets no restart. After an error, only all of its work or none is known to be right.
  private static func isUnfinishedTest(_ run: RunRecord, _ baseline: Baseline) -> Bool {
    guard baseline.record.processes.count == 1, run.processes.count == 1, !run.hasSucceeded else { return false }
    let writes = [run, baseline.record].map { Set($0.attempts.filter(\.hasWritten).map(\.call)) }
    return !writes[0].isEmpty && (writes[0] != writes[1] || !baseline.deviations(of: run, from: baseline.once).isEmpty)
  }

  private static func hasRepeated(_ run: RunRecord) -> Bool {
    run.attempts.reversed().prefix { $0.failure?.repeatsBatch != true }.contains { $0.delivery?.hasSucceeded == true }
  }

  /// The second copy made the call at which the first one waited, or it saw the first one's work and gave way.
  private static func haveCopiesMet(_ run: RunRecord) -> Bool {
    guard let place = run.attempts.firstIndex(where: { $0.failure == .interleaved }) else { return false }
    let held = run.attempts[place]
    let earlier = run.attempts[..<place]
    // As a consumer that finds its queue empty, because the first copy has the message.
    let hasFinished = !run.attempts[place...].contains { $0.process == 1 } && run.processes.last?.end.isSuccess == true
    let changed = Set(earlier.filter { $0.process == 0 }.flatMap(\.changes).map(\.item))
    let hasChangedObjects = earlier.contains { $0.process == 0 && $0.mocked?.changes.isEmpty == false }
    return earlier.contains { other in
      guard other.process == 1 else { return false }
      let hasMetWork = other.hasFailedCondition || changed.contains { other.hasSeen($0) || other.change(of: $0) != nil }
      let hasMetObjects = hasChangedObjects && other.tables == [StoredObjects.service]
      return run.failures.work.isMixed || other.group == held.group || hasMetWork || hasMetObjects || hasFinished
    }
  }
}
