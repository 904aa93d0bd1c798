internal import History
internal import Load
internal import ReportKit

extension Judge {
  func serializable(_ expectation: Expectation) -> DrillReport.Result {
    let verdict: TransactionVerdict
    do {
      verdict = try SerializabilityChecker.check(evidence.transactions.map(\.record))
    } catch {
      return unmeasured(expectation, "\(error)")
    }
    if case .violation(let anomaly) = verdict.judgement {
      return result(expectation, false, "false", "\(anomaly.kind.rawValue): \(anomaly.witness.joined(separator: " "))")
    }
    guard evidence.load.wrongTotals == 0 else {
      return result(expectation, false, "false", "the balances of \(evidence.load.wrongTotals) audits did not add up")
    }
    guard verdict.judgement == .serializable else { return unmeasured(expectation, "\(verdict)") }
    let interrupted: Int = evidence.transactions.count(where: \.wasInterrupted)
    guard interrupted > 0 || !killsCoordinator else {
      return unmeasured(expectation, "no transaction was under way when a coordinator was killed")
    }
    return result(expectation, true, "true", "\(verdict); \(interrupted) were interrupted")
  }

  private var killsCoordinator: Bool {
    evidence.faults.contains { fault in
      guard let kill = fault.action as? KillProcess else { return false }
      return !evidence.use.coordinators.isDisjoint(with: kill.names)
    }
  }

  func locked(_ expectation: Expectation) -> DrillReport.Result {
    guard let lock: LockedTime = LockedTime.longest(in: evidence.transactions) else {
      return unmeasured(expectation, "no transaction met a lock")
    }
    let times: [String] = [lock.from, lock.to].map { Decimals.fixed(Double($0) / 1e9, 2) }
    return result(
      expectation, lock.milliseconds <= expectation.bound, Decimals.fixed(lock.milliseconds, 0) + " ms",
      "account \(lock.account) had a conflict at \(times[0]) s, and was not seen unlocked until \(times[1]) s")
  }

  func upgraded(_ expectation: Expectation) -> DrillReport.Result {
    guard let finding: UpgradeFinding = evidence.upgrade else { return unmeasured(expectation, "nothing was upgraded") }
    if let violation: String = finding.violation { return result(expectation, false, "false", violation) }
    if let gap: String = finding.gap { return unmeasured(expectation, gap) }
    return result(expectation, true, "true", finding.description)
  }
}
