internal import CallAnalysis
internal import Client
internal import Environment
internal import OS

/// Learns a program's calls, and then tries failures at them.
package final class Exploration {
  private let plan: ExplorePlan
  private let notes: @Sendable (String) -> Void
  private let references: References
  private let start = ContinuousClock.now
  private var report: ExploreReport
  private var stalls = Stalls()
  private var pairs: [(handlesError: Bool, value: FailureCase)] = []

  private init(_ plan: ExplorePlan, _ notes: @escaping @Sendable (String) -> Void) {
    self.plan = plan
    self.notes = notes
    references = References(plan)
    report = ExploreReport(plan: plan)
  }

  /// If the task is cancelled, it returns what it has seen.
  package static func run(_ plan: ExplorePlan, notes: @escaping @Sendable (String) -> Void) async throws
    -> ExploreReport
  {
    try await HTTPClient.during { http in
      var report = ExploreReport(plan: plan)
      try await CaseRunner.during(0..<1, plan, http, notes) {
        report = try await Exploration(plan, notes).run(on: $0[0], http)
      }
      return report
    }
  }

  private var seconds: Double { start.duration(to: .now) / .seconds(1) }

  private func run(on first: CaseRunner, _ http: HTTPClient) async throws -> ExploreReport {
    do {
      notes("running the command without failures, to learn its calls and its result")
      try await references.runFirstRound(on: first)
      try await CaseRunner.during(1..<plan.jobs, plan, http, notes) { try await explore(on: [first] + $0) }
    } catch _ where Task.isCancelled {
      report.obstacle = "it was interrupted"
    } catch let obstacle as References.Obstacle {
      report.obstacle = obstacle.reason
      report.obstacleOutput = obstacle.output
    } catch let error where !report.proven.isEmpty {
      report.obstacle = "\(error)"
    }
    report.describe(baselines, notes: await first.program.notes + references.notes + stalls.notes)
    report.calledMocks = await first.lane.mocks.called
    report.runs += references.starts
    report.seconds = seconds
    return report
  }

  private var baselines: [Baseline] { references.works.compactMap { references.baselines[$0] } }

  private func explore(on runners: [CaseRunner]) async throws {
    let keepsExpiredItems = await runners[0].lane.tables.keepsExpiredItems
    for runner in runners { await runner.lane.tables.keepExpiredItems(keepsExpiredItems) }
    // On another lane, so that what differs between lanes is seen to vary.
    try await references.runSecondRound(on: runners[runners.count - 1])
    for baseline in baselines where !baseline.record.failures.work.isMixed { judgeUsualRun(baseline) }
    let singles = plan.replay.map { $0.steps.isEmpty ? [] : [$0] } ?? baselines.flatMap(singleFailures)
    try await tryAll(singles, on: runners)
    guard report.untriedSingles == 0 else { return }
    let ordered = pairs.filter(\.handlesError) + pairs.filter { !$0.handlesError }
    report.omittedPairs = max(0, ordered.count - plan.pairsMax)
    try await tryAll(ordered.prefix(plan.pairsMax).map(\.value), on: runners)
  }

  private func singleFailures(_ baseline: Baseline) -> [FailureCase] {
    let work = baseline.record.failures.work
    // A shard has one handler at a time.
    let kinds = plan.kinds.filter { work.isMixed ? $0 == .interleaved : !($0.startsSecondCopy && plan.isTrigger) }
    let all = CaseList(kinds: kinds, locks: baseline.locks, triesEveryCall: true).singles(baseline.record)
    let chosen = plan.requiresAll ? all : CaseList(kinds: kinds, locks: baseline.locks).singles(baseline.record)
    report.omittedSimilar += all.count - chosen.count
    return chosen.map { $0.doing(work) }
  }

  /// Cases run side by side, but are judged in their order. So the report does not depend on which one ends first.
  private func tryAll(_ cases: [FailureCase], on runners: [CaseRunner]) async throws {
    let cases = cases.filter { references.baselines[$0.work] != nil }
    let offset = report.cases.count
    report.cases += cases.map { failures in
      let usual = references.baselines[failures.work]?.record.attempts.first { $0.call == failures.steps[0].call }
      return ListedCase(failures: failures, group: usual?.group ?? "")
    }
    let shiftsClock = references.shiftsClock == true
    try await withThrowingTaskGroup(of: (Int, CaseRunner, Result<RunRecord, any Error>).self) { group in
      defer { group.cancelAll() }
      var idle = runners
      var ended: [Int: Result<RunRecord, any Error>] = [:]
      var begun = 0
      var judged = 0
      while !isDecided {
        while begun < cases.count, ended.count < ExploreLimits.waitingRunsMax, !isBudgetSpent,
          let baseline = references.baselines[cases[begun].work], let runner = idle.popLast()
        {
          group.addTask { [place = begun] in
            do {
              return (place, runner, .success(try await runner.run(cases[place], baseline, shiftsClock: shiftsClock)))
            } catch {
              return (place, runner, .failure(error))
            }
          }
          begun += 1
        }
        guard let (place, runner, outcome) = try await group.next() else { return }
        try Task.checkCancellation()
        ended[place] = outcome
        while !isDecided, let next = ended.removeValue(forKey: judged) {
          try await enter(repeatedIfStalled(next.get(), on: runner), at: offset + judged, on: runner)
          judged += 1
        }
        idle.append(runner)
      }
    }
  }

  private func repeatedIfStalled(_ run: RunRecord, on runner: CaseRunner) async throws -> RunRecord {
    guard !isBudgetSpent, let baseline = references.baselines[run.failures.work],
      stalls.callsForSecondRun(run, baseline)
    else { return run }
    report.runs += run.continued.processes.count
    let second = try await runner.run(run.failures, baseline, shiftsClock: references.shiftsClock == true)
    stalls.note(secondRun: second, baseline)
    return second
  }

  private var isDecided: Bool { report.obstacle != nil || plan.stopsAtFirst && !report.proven.isEmpty }

  private var isBudgetSpent: Bool {
    guard let budget = plan.budget, plan.replay == nil else { return false }
    return seconds * 1_000 >= budget.milliseconds
  }

  /// - Parameter runner: an idle one, for the runs that confirm a finding.
  private func enter(_ run: RunRecord, at place: Int, on runner: CaseRunner) async throws {
    let work = run.failures.work
    guard let baseline = references.baselines[work] else { return }
    let usual = baseline.record
    report.count(run)
    let isApart = UnmetCase(run, baseline)?.preventsJudging(run, baseline) == true
    let found = isApart ? [] : try await examine(run, on: runner)
    // Further runs without failures may have changed the baseline.
    report.cases[place].note(found, of: run, references.baselines[work] ?? baseline)
    let result = report.cases[place].result
    showIfReplayed(run)
    notes("\(place + 1) of \(report.cases.count)  \(run.failures): \(result.text)")
    guard plan.triesPairs, plan.replay == nil, run.failures.steps.count == 1,
      [.held, .refused, .doubt, .notJudged].contains(result)
    else { return }
    let further = CaseList(kinds: plan.kinds).pairs(after: run, known: Set(usual.attempts.map(\.group)))
    pairs += further.map { (handlesError: $0.handlesError, value: $0.value.doing(work)) }
  }

  /// A finding has the output already.
  private func showIfReplayed(_ run: RunRecord) {
    guard let name = plan.replay?.description, name == run.failures.description,
      !report.findings.contains(where: { $0.failures.description == name })
    else { return }
    report.obstacleOutput = run.continued.output
  }

  private func judgeUsualRun(_ baseline: Baseline) {
    var run = baseline.record.firstProcess
    run.failures = FailureCase(work: run.failures.work)
    for found in run.processes[0].findings { report.add(ExploreFinding(found, in: run, baseline, plan)) }
    run.checks = Array(baseline.record.checks.dropFirst().prefix(1))
    if let end = run.checks.first?.end, !end.isSuccess {
      report.add(ExploreFinding(Flaw(.checkFailed, "'afterwards' \(end.text)."), in: run, baseline, plan))
      report.obstacle = "'afterwards' fails without any failure"
    }
    showIfReplayed(run)
  }

  private func examine(_ run: RunRecord, on runner: CaseRunner) async throws -> [ExploreFinding] {
    let work = run.failures.work
    var found = findings(in: run)
    if !found.allSatisfy(report.knows) {
      let whole = run.continued
      let hasLateFailure = !whole.processes.dropFirst().allSatisfy(\.end.isSuccess)
      let starts = hasLateFailure ? whole.writingStarts(before: whole.processes.count - 1) + 1 : 0
      try await references.refresh(work, starts: starts, on: runner)
      if work.isMixed { try await references.refresh(work.reversed, starts: starts, on: runner) }
      found = findings(in: run)
    }
    for place in found.indices {
      if found[place].counts, !report.knows(found[place]), try await isChance(found[place], on: runner) {
        found[place].doubt(because: "The same case has also left the usual value.")
      }
      let isNew = found[place].counts && !report.knows(found[place])
      report.add(isNew && plan.replay == nil ? try await shrunk(found[place], on: runner) : found[place])
    }
    return found
  }

  /// A value that is seldom another one can escape all references. But then it does not come again in the same case.
  private func isChance(_ finding: ExploreFinding, on runner: CaseRunner) async throws -> Bool {
    guard !finding.chanceValues.isEmpty, let baseline = references.baselines[finding.failures.work] else {
      return false
    }
    for _ in 0..<ExploreLimits.repeatsForProof {
      let run = try await runner.run(finding.failures, baseline, shiftsClock: references.shiftsClock == true)
      report.count(run)
      let isJudged = run.hasMetFailures && UnmetCase(run, baseline) == nil
      if isJudged, !findings(in: run).contains(where: \.counts) { return true }
    }
    return false
  }

  /// Two different pieces of work may take effect in either order.
  private func findings(in run: RunRecord) -> [ExploreFinding] {
    let work = run.failures.work
    guard run.hasMetFailures, let baseline = references.baselines[work] else { return [] }
    let reversed = work.isMixed ? references.baselines[work.reversed] : nil
    let found = CaseFindings(baseline: baseline, run: run, plan: plan, otherOrder: reversed).all
    guard !found.isEmpty, let reversed else { return found }
    let others = CaseFindings(baseline: reversed, run: run, plan: plan, otherOrder: baseline).all
    return others.contains(where: \.counts) ? found : others
  }

  /// Single failures and early calls are tried first. So only the second failure of a pair can still do it alone.
  private func shrunk(_ found: ExploreFinding, on runner: CaseRunner) async throws -> ExploreFinding {
    let alone = FailureCase(steps: Array(found.failures.steps.dropFirst())).doing(found.failures.work)
    guard !alone.steps.isEmpty, !report.cases.contains(where: { $0.failures == alone }),
      let baseline = references.baselines[alone.work]
    else { return found }
    let run = try await runner.run(alone, baseline, shiftsClock: references.shiftsClock == true)
    report.count(run)
    return findings(in: run).first { $0.counts && $0.kind == found.kind && $0.table == found.table } ?? found
  }
}

extension FailureCase {
  fileprivate func doing(_ work: WorkChoice) -> FailureCase {
    var failures = self
    failures.work = work
    return failures
  }
}
