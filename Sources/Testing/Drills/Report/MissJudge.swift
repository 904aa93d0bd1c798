internal import History
internal import Load
internal import ReportKit

/// Says what it means that ``Judge`` found an expectation missed. Pure.
struct MissJudge {
  let evidence: DrillEvidence

  func miss(of result: DrillReport.Result) -> Miss {
    let expectation = result.expectation
    let bound = expectation.bound
    switch expectation.kind {
    case .lostAcknowledgedWrites, .linearizable, .serializable, .transactionsAfterUpgrade, .messagesAppliedOnce,
      .documentsIntact, .lostInstances, .studiesCountedOnce, .chargedOnce, .journeysComplete, .bundlesAtomic,
      .lostCommits, .restoredEqual, .lostMsMax, .sinkEqual, .regionsEqual, .streamComplete, .streamOrdered:
      return .safety
    case .lookupsCorrect: return measure(of: expectation)?.isOnlyLate == true ? .time([]) : .safety
    case .commitGapMsMax, .recoveryMsMax:
      guard let seen = measure(of: expectation), seen.violations.isEmpty, let ms = seen.value else { return .failure }
      return .late(byMs: Double(ms) - bound)
    case .unavailableMsMax: return silence(limitMs: bound)
    case .lockedMsMax:
      guard let lock = LockedTime.longest(in: evidence.transactions) else { return .time([]) }
      return .late(byMs: lock.milliseconds - bound, from: Double(lock.from) / 1e9, to: Double(lock.to) / 1e9)
    case .replicatedMsMax:
      guard let seen = evidence.replication, seen.hasArrived else { return .time([]) }
      return .late(byMs: seen.longestMs - bound)
    case .convergedWithinSeconds:
      return evidence.convergence?.miss(limitSeconds: bound, after: evidence.faults) ?? .time([])
    case .errorsMax:
      let allowed = expectation.isShare ? bound * Double(load.total.due) : bound
      return Double(load.total.errors) > allowed ? .failure : lateAnswers
    case .p99MsMax:
      return load.total.errors * 100 > load.total.due
        ? .failure : latency(load.total.p99OfDueMs, limitMs: bound, share: 0.01)
    case .electionsMax: return (evidence.scans?.failed ?? 0) > 0 ? .failure : .time([])
    case .failedRequests: return .failure
    case .writeSlowdown, .leaderChanges, .rebuiltWithinSeconds: return .time(result.overrun.map { [$0] } ?? [])
    case .assert: return miss(by: expectation.assertion?.shortfall(in: load) ?? .outcomes)
    }
  }

  private var load: RunReport { evidence.load }

  private func measure(of expectation: Expectation) -> TrafficFinding.Measure? {
    evidence.traffic.values.compactMap { $0.measures[expectation.kind] }.first
  }

  private func miss(by shortfall: Assertion.Shortfall) -> Miss {
    switch shortfall {
    case .latency(let ms, let limitMs, let share): latency(ms, limitMs: limitMs, share: share)
    case .lateAnswers: lateAnswers
    case .pace: .time([])
    case .outcomes: .failure
    }
  }

  private func silence(limitMs: Double) -> Miss {
    guard let silence = Silence.longest(in: evidence.history), !silence.isOpen else { return .time([]) }
    let start = evidence.history.map(\.invoked).min() ?? 0
    return .late(
      byMs: silence.milliseconds - limitMs, from: Double(silence.from - start) / 1e9,
      to: Double(silence.to - start) / 1e9)
  }

  private var lateAnswers: Miss { .time(overruns(limitMs: load.settings.answerWithinMs)) }

  /// One for each second in which the longest wait was over the limit and did not shrink.
  private func overruns(limitMs: Double) -> [Overrun] {
    var overruns: [Overrun] = []
    var earlierMs = 0.0
    for second in load.seconds {
      let waitedMs = max(second.total.maxMs, second.backlog.longestMs)
      defer { earlierMs = waitedMs }
      guard waitedMs > limitMs, waitedMs >= earlierMs else { continue }
      let from: Double = second.atSeconds - second.lengthSeconds - waitedMs / 1_000
      overruns.append(
        Overrun(
          excessMs: waitedMs - limitMs, fromSeconds: from, toSeconds: second.atSeconds,
          isQueue: second.total.p50Ms * 2 >= waitedMs))
    }
    return overruns
  }

  private func latency(_ ms: Double, limitMs: Double, share: Double) -> Miss {
    if ms > load.settings.answerWithinMs { return .time(overruns(limitMs: limitMs)) }
    let slow = load.seconds.filter { $0.total.maxMs >= ms }
    guard let first = slow.first, let last = slow.last else { return .time([]) }
    let from = first.atSeconds - first.lengthSeconds - ms / 1_000
    return .late(byMs: ms - limitMs, from: from, to: last.atSeconds, share: share)
  }
}
