internal import CallAnalysis
internal import OS

/// The raw values are in reports.
enum CaseResult: String, Sendable {
  case held, found, doubt, accepted
  /// The restart has refused to do the work twice, just as a second run without failures does.
  case refused
  /// The command made the call, but the failure could not change it.
  case noEffect = "no effect"
  /// The command did not make the call this time, or the time for the failure could not pass.
  case notReached = "not reached"
  case notTried = "not tried"
  /// The command did not end in time, the case could not happen, or no run without failures shows what its data should be.
  case notJudged = "not judged"

  /// For people.
  var text: String { self == .doubt ? "suspicion" : rawValue }

  var wasTried: Bool { ![.noEffect, .notReached, .notTried].contains(self) }
  var wasJudged: Bool { wasTried && self != .notJudged }
}

/// A case in a report.
struct ListedCase: Sendable {
  var failures: FailureCase
  /// That of the call at which its first failure strikes.
  var group = ""
  var result = CaseResult.notTried
  var unmet: UnmetCase?
  /// The identities of its findings that count.
  var findings: Set<String> = []
  /// A lease still blocked the work after a wait that was shorter than `--lease`.
  var hasWaitedTooLittle = false

  var isSingle: Bool { failures.steps.count == 1 }

  /// - Parameter found: with the most telling one first.
  mutating func note(_ found: [ExploreFinding], of run: RunRecord, _ baseline: Baseline) {
    unmet = UnmetCase(run, baseline)
    let whole = run.continued
    hasWaitedTooLittle = whole.processes.enumerated().contains { place, start in
      start.secondsPassed > 0 && !start.hasWaitedOutLease && !start.end.isSuccess
        && LockJudge(baseline: baseline, run: whole.starts(place + 1)).hasMetLease
    }
    findings = Set(found.filter(\.counts).map(\.identity))
    if !run.hasMetFailures {
      result = unmet == nil ? .noEffect : .notReached
    } else if !findings.isEmpty {
      result = .found
    } else if found.first?.reason != nil {
      result = .accepted
    } else if unmet != nil {
      result = .notJudged
    } else if !found.isEmpty {
      result = .doubt
    } else {
      let hasRestartFailed = run.followUps.isEmpty && FollowUpJudge(baseline: baseline, run: run).hasFailed
      result = hasRestartFailed ? .refused : .held
    }
  }
}

/// The cases that ran and showed nothing. Pure.
struct CaseGaps {
  let cases: [ListedCase]
  let plan: ExplorePlan

  private var all: [ListedCase] { cases.filter { $0.result == .notReached || $0.result == .notJudged } }

  var areAllSinglesShown: Bool { !all.contains(where: \.isSingle) }

  /// Why the exploration cannot hold. Nil if no gap can hide a mistake.
  var invalidity: String? {
    let hiding = all.filter(hidesAnswer)
    guard let first = hiding.first else { return nil }
    let count = hiding.count == 1 ? "" : "\(hiding.count) of \(cases.count) cases showed nothing; "
    return count + reason(first)
  }

  /// Each with the first case that it applies to.
  var reasons: [String] {
    var seen: Set<UnmetCase?> = []
    return all.filter { seen.insert($0.unmet).inserted }.map(reason)
  }

  private func hidesAnswer(_ gap: ListedCase) -> Bool {
    if gap.unmet?.mayBeDamage == true { return true }
    // The plugin judges these cases by restarts of the test's work.
    if gap.unmet == .unfinishedTest { return false }
    // A pair is one of many that could be tried.
    guard gap.isSingle || plan.replay != nil else { return false }
    return plan.requiresAll || !cases.contains { $0.result.wasJudged && $0.isSingle && isSimilar($0, gap) }
  }

  private func isSimilar(_ one: ListedCase, _ other: ListedCase) -> Bool {
    one.group == other.group && one.failures.work == other.failures.work
      && one.failures.runsTwice == other.failures.runsTwice
      && one.failures.steps.map(\.kind) == other.failures.steps.map(\.kind)
  }

  private func reason(_ gap: ListedCase) -> String {
    let unmet = gap.unmet ?? .notCompared
    let kind = gap.failures.steps.last?.kind.rawValue ?? ""
    let canBeLeftOut = !unmet.mayBeDamage && unmet != .unfinishedTest && plan.replay == nil
    let choice = canBeLeftOut ? ". To do without it, give --without \(kind)" : ""
    return "at \(gap.failures) \(unmet.rawValue)\(choice)"
  }
}
