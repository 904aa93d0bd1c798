internal import CallAnalysis
internal import Client
internal import Drills
internal import Environment
internal import OS

/// Learns a command's calls, and then tries failures at them until none is left or the time is over.
package final class Exploration {
  private let plan: ExplorePlan
  private let tables: ExploredTables
  private let notes: @Sendable (String) -> Void
  private let start = ContinuousClock.now
  private var report: ExploreReport
  /// Each is the command two times in a row, without failures.
  private var references: [RunRecord] = []

  /// Two runs can draw the same random number. So a finding must stand against more of them.
  private static let referencesForProof = 4

  private init(_ plan: ExplorePlan, _ tables: ExploredTables, _ notes: @escaping @Sendable (String) -> Void) {
    (self.plan, self.tables, self.notes) = (plan, tables, notes)
    report = ExploreReport(plan: plan)
  }

  /// If the task is cancelled, it returns what it has seen.
  package static func run(_ plan: ExplorePlan, notes: @escaping @Sendable (String) -> Void) async throws
    -> ExploreReport
  {
    try await ScratchCluster.during(separatesAccessKeys: plan.separatesAccessKeys, notes) { cluster in
      try await HTTPClient.during { http in
        let tables = ExploredTables(cluster, http, separatesAccessKeys: plan.separatesAccessKeys)
        let exploration = Exploration(plan, tables, notes)
        do { try await exploration.explore() } catch _ where Task.isCancelled {
          exploration.report.obstacle = "it was interrupted"
        } catch let error where exploration.report.findings.contains(where: \.counts) {
          exploration.report.obstacle = "\(error)"
        }
        exploration.report.seconds = exploration.seconds
        return exploration.report
      }
    }
  }

  private var seconds: Double { start.duration(to: .now) / .seconds(1) }

  private func explore() async throws {
    notes("running the command without failures, to learn its calls and its result")
    guard var baseline = try await learn(from: 2) else { return }
    judgeUsualRun(baseline)
    let list = CaseList(kinds: plan.kinds)
    let singles = plan.replay.map { $0.steps.isEmpty ? [] : [$0] } ?? list.singles(baseline.record)
    let known = Set(baseline.record.attempts.map(\.group))
    var pairs: [(handlesError: Bool, value: FailureCase)] = []
    report.cases = singles.map { .init(failures: $0) }
    var place = 0
    while place < report.cases.count, !isOver {
      let failures = report.cases[place].failures
      let run = try await run(failures)
      let result = try await examine(run, &baseline)
      report.cases[place].result = result
      report.cases[place].hasTimedOut = run.hasTimedOut
      place += 1
      notes("\(place) of \(report.cases.count)  \(failures): \(result.rawValue)")
      guard plan.triesPairs, plan.replay == nil, place <= singles.count else { continue }
      if [.held, .doubt, .notJudged].contains(result), !run.hasTimedOut {
        pairs += list.pairs(after: run, known: known)
      }
      guard place == singles.count else { continue }
      let ordered = pairs.filter(\.handlesError) + pairs.filter { !$0.handlesError }
      report.cases += ordered.prefix(ExploreLimits.pairsMax).map { .init(failures: $0.value) }
      if ordered.count > ExploreLimits.pairsMax { report.omittedPairs = ordered.count - ExploreLimits.pairsMax }
    }
  }

  private var isOver: Bool {
    report.obstacle != nil || plan.replay == nil && seconds * 1_000 >= plan.budget.milliseconds
      || plan.stopsAtFirst && report.findings.contains(where: \.counts)
  }

  private func run(_ failures: FailureCase) async throws -> RunRecord {
    let began = seconds
    let run = CaseRun(plan, failures, tables, usual: references.first?.firstProcess)
    let record = try await run.run(checksBetween: references.isEmpty)
    report.ownSeconds.append(seconds - began - (await run.commandSeconds))
    report.runs += record.processes.count
    return record
  }

  /// Nil if the command cannot be explored; the report then says why.
  private func learn(from count: Int) async throws -> Baseline? {
    while references.count < count {
      let run = try await run(FailureCase(runsTwice: true))
      if let obstacle = obstacle(in: run.firstProcess) {
        (report.obstacle, report.obstacleOutput) = (obstacle, run.firstProcess.output)
        return nil
      }
      references.append(run)
    }
    let baseline = Baseline(references, nowSeconds: Double(EpochTime.nowMs) / 1_000)
    report.describe(baseline)
    return baseline
  }

  private func obstacle(in run: RunRecord) -> String? {
    let end = run.processes[0].end
    if end == .timedOut {
      return "without any failure, the command did not end within --budget, \(ExploreLimits.attemptsMax) calls and "
        + "\(ExploreLimits.versionBytesMax >> 20) MB of written items; explore a small piece of work"
    }
    let advice =
      references.isEmpty ? "create its tables with --before" : "let --before remove the files of earlier runs"
    guard end.isSuccess else { return "the command \(end.text) without any failure; if need be, \(advice)" }
    guard !run.attempts.contains(where: { $0.error == nil }) else { return nil }
    return "the command read and wrote no item; its client must use AWS_ENDPOINT_URL, and if need be, \(advice)"
  }

  private func judgeUsualRun(_ baseline: Baseline) {
    var run = baseline.record.firstProcess
    run.failures = FailureCase()
    for found in run.processes[0].findings { report.add(ExploreFinding(found, in: run, baseline.mask, plan)) }
    run.checks = Array(baseline.record.checks.dropFirst().prefix(1))
    guard let end = run.checks.first?.end, !end.isSuccess else { return }
    report.add(ExploreFinding(Flaw(.checkFailed, "'afterwards' \(end.text)."), in: run, baseline.mask, plan))
    report.obstacle = "'afterwards' fails without any failure"
  }

  private func finding(in run: RunRecord, _ baseline: Baseline) -> ExploreFinding? {
    guard run.hasMetFailures else { return nil }
    let judged = RunJudge(baseline: baseline, run: run).flaws.map { ExploreFinding($0, in: run, baseline.mask, plan) }
    // Keys and records that were never read leave no trace in the data.
    let unread = run.processes.filter(\.end.isSuccess).flatMap(\.findings).filter {
      $0.kind == .skippedRecords || $0.kind == .unprocessedDropped && $0.operation != "BatchWriteItem"
    }
    let all = judged + unread.map { ExploreFinding($0, in: run, baseline.mask, plan) }
    return all.first(where: \.counts) ?? all.first
  }

  private func examine(_ run: RunRecord, _ baseline: inout Baseline) async throws -> CaseResult {
    guard run.hasMetFailures else { return .notReached }
    var found = finding(in: run, baseline)
    if found?.counts == true, references.count < Self.referencesForProof {
      guard let surer = try await learn(from: Self.referencesForProof) else { return .notTried }
      baseline = surer
      found = finding(in: run, baseline)
    }
    let isJudged = RunJudge(baseline: baseline, run: run).hasJudgedData
    guard var found else { return isJudged ? .held : .notJudged }
    if found.counts, plan.replay == nil, !report.knows(found) { found = try await shrunk(found, baseline) }
    report.add(found)
    return found.reason != nil ? .accepted : found.isProven ? .found : isJudged ? .doubt : .notJudged
  }

  /// Single failures and early calls are tried first. So only the second failure of a pair can still do it alone.
  private func shrunk(_ found: ExploreFinding, _ baseline: Baseline) async throws -> ExploreFinding {
    let alone = FailureCase(steps: Array(found.failures.steps.dropFirst()))
    guard !alone.steps.isEmpty, !report.cases.contains(where: { $0.failures == alone }),
      let smaller = finding(in: try await run(alone), baseline), smaller.counts, smaller.kind == found.kind
    else { return found }
    return smaller
  }
}
