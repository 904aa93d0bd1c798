internal import CallAnalysis
internal import OS
internal import ReportKit

/// What several instances add to the verdict of a drill. Pure.
struct InstanceJudge {
  let plan: ApplicationPlan
  let evidence: ApplicationEvidence
  let history: LeaseHistory

  /// Nil with one instance.
  init?(_ plan: ApplicationPlan, _ evidence: ApplicationEvidence) {
    guard let history = evidence.leases else { return nil }
    self.plan = plan
    self.evidence = evidence
    self.history = history
  }

  func findings(by judge: LeaseJudge) -> [ApplicationFinding] {
    let stall = progress?.isHeld == false ? plan.stallLimitSeconds(history) : nil
    return judge.findings + [stall.flatMap { judge.stall(longerThan: $0, until: evidence.seconds) }].compactMap { $0 }
  }

  var gaps: [String] {
    if history.tables.isEmpty {
      let reason = plan.noLease(in: history)
      let isToldByStep = evidence.faults.contains { $0.band.gap == reason }
      return plan.leaseTable == nil || isToldByStep ? [] : [reason]
    }
    guard history.hasGap else { return evidence.faults.compactMap(missingTakeover) }
    return ["the leases were not fully judged: there were too many writes, or unreadable ones"]
  }

  /// A kill without a duration lasts to the end, so its step cannot know whether a takeover follows.
  private func missingTakeover(after fault: FaultEvidence) -> String? {
    guard let action = fault.action as? InstanceFault, let instance = action.instance else { return nil }
    guard action.effect == .kill, action.needsTakeover, fault.band.gap == nil else { return nil }
    guard history.takeover(from: instance, holdingAt: fault.band.fromSeconds) == nil else { return nil }
    return "'\(fault.band.text)' was followed by no takeover; to wait longer, add 'until: takeover' and a 'duration'"
  }

  var remark: String? {
    if history.tables.isEmpty { return "No lease was recognised in the calls, so none was judged." }
    return history.hasProtectedWrites
      ? nil : "No write was seen to need the lease, so only the lease itself was judged."
  }

  var progress: VerdictRow? {
    guard let limit = plan.stallLimitSeconds(history) else { return nil }
    var row = VerdictRow(
      expected: "stall_ms_max: \(Decimals.fixed(limit * 1_000, 0))", meaning: "The longest time without progress.",
      evidence: history.hasGap ? "some writes are missing from the record" : "no write counted as progress")
    func length(_ stall: ClosedRange<Double>) -> Double { stall.upperBound - stall.lowerBound }
    let stalls = history.stalls(until: evidence.seconds)
    guard !history.hasGap, let longest = stalls.max(by: { length($0) < length($1) }) else { return row }
    let hasRecovered = evidence.timelineEndSeconds.map { history.hasProgress(sentAfter: $0) } ?? true
    guard hasRecovered || length(longest) > limit else {
      row.evidence = "the drill ended before any progress after the last step"
      return row
    }
    let isOpen = longest == stalls.last
    row.isHeld = length(longest) <= limit
    row.measured = "\(Decimals.fixed(length(longest) * 1_000, 0)) ms"
    let end = isOpen ? "the end" : "\(Decimals.fixed(longest.upperBound, 1)) s"
    row.evidence = "from \(Decimals.fixed(longest.lowerBound, 1)) s to \(end)"
    if !isOpen {
      row.miss = .late(byMs: (length(longest) - limit) * 1_000, from: longest.lowerBound, to: longest.upperBound)
    }
    return row
  }

  /// A program may exit with an error when it is cut off, or finds that its lease is gone. One that hangs is not excused.
  var runs: [CommandRun] {
    let lost = history.holdings.filter(\.wasLost)
    return evidence.runs.map { run in
      guard let failure = run.failure, failure != CommandEnd.timedOut.text else { return run }
      let wasStruck = evidence.faults.contains { fault in
        guard let action = fault.action as? InstanceFault, action.instance == run.instance else { return false }
        return !action.shiftsClock && !action.endsProcesses && run.overlaps(fault.band)
      }
      let hasLostLease = lost.contains { holding in
        holding.instance == run.instance && (run.fromSeconds...run.toSeconds).contains(holding.fromSeconds)
          && evidence.faults.contains { $0.band.fromSeconds <= holding.toSeconds }
      }
      var judged = run
      judged.isExcused = wasStruck || hasLostLease
      return judged
    }
  }
}

extension ApplicationPlan {
  /// Longer than the leases of common libraries, which last up to 30 s.
  static let defaultStallMs = 60_000

  /// Nil if nobody asks for progress: the drill sets no limit, and the instances have no lease.
  func stallLimitSeconds(_ history: LeaseHistory) -> Double? {
    (stallMsMax ?? (history.tables.isEmpty ? nil : Double(Self.defaultStallMs))).map { $0 / 1_000 }
  }
}
