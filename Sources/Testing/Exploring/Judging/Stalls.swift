internal import OS

/// Says which cases run a second time, because a busy machine may have made them miss a time limit. Pure.
struct Stalls {
  /// A second run was no better. So the program is the cause, and further ones would only cost time.
  private var isProgramSlow = false
  /// The cases whose second run was in time.
  private var overcome: [FailureCase] = []

  /// A program that hangs only now and then looks the same, so the user must hear of it.
  var notes: [String] {
    overcome.map { "\($0) could be judged only in a second run. The machine was busy, or the command sometimes hangs." }
  }

  func callsForSecondRun(_ run: RunRecord, _ baseline: Baseline) -> Bool {
    guard !isProgramSlow else { return false }
    let whole = run.continued
    guard run.hasTimedOut || whole.processes.last?.end == .timedOut else {
      guard let unmet = UnmetCase(run, baseline), unmet.mayBeChance else { return false }
      return run.hasMetFailures ? unmet.preventsJudging(run, baseline) : run.failures.steps.count == 1
    }
    return whole.attempts.count < ExploreLimits.attemptsMax && whole.processes.last?.secondsPassed == 0
      && !LockJudge(baseline: baseline, run: whole).isWaiting
  }

  mutating func note(secondRun run: RunRecord, _ baseline: Baseline) {
    isProgramSlow = callsForSecondRun(run, baseline)
    if !isProgramSlow, run.hasMetFailures { overcome.append(run.failures) }
  }
}
