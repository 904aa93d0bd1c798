internal import Drills
internal import OS

/// The runs without failures, and the baseline that they give for each piece of work.
///
/// They run at different times by the program's clock, so that the times in its data are seen to vary.
final class References {
  /// Why the program cannot be explored.
  struct Obstacle: Error {
    var reason: String
    var output = ""
  }

  /// It changes every field of a date.
  private static let shiftSeconds: Double = 400 * 86_400 + 19_043
  private static let spacing = Duration.milliseconds(1_050)
  /// Two runs can draw the same random number. So a finding must stand against more of them.
  private static let countForProof = 4

  private static let cacheAdvice = "switch its cache off, as -count=1 does for 'go test', or let --before remove it"

  private let plan: ExplorePlan
  private var records: [WorkChoice: [RunRecord]] = [:]
  private var firstRoundEnd = ContinuousClock.now
  /// Those that can be explored.
  private(set) var works: [WorkChoice] = []
  private(set) var baselines: [WorkChoice: Baseline] = [:]
  /// Whether the program obeys a ``ShiftedClock``. Nil until that is tried.
  private(set) var shiftsClock: Bool?
  private(set) var notes: [String] = []
  private(set) var starts = 0

  init(_ plan: ExplorePlan) { self.plan = plan }

  func runFirstRound(on runner: CaseRunner) async throws {
    let chosen = plan.replay.map { $0.work.isMixed ? [$0.work, $0.work.reversed] : [$0.work] } ?? plan.works
    var skipped: Obstacle?
    var failedCheck: Obstacle?
    for work in chosen where !work.isMixed || plan.replay != nil || canConflict(work) {
      var run = try await firstReference(work, on: runner)
      let check = run.checks.dropFirst().prefix(1).first { !$0.end.isSuccess }
      if let obstacle = obstacle(in: run, advice: "create its tables and buckets with --before") {
        guard work.isMixed || run.processes[0].end.isSuccess else { throw obstacle }
        skipped = skipped ?? obstacle
        // No judge sees this run, and the earlier requests have left the check to it.
        if let check, plan.isLast(work), !work.isMixed {
          failedCheck = Obstacle(reason: "'afterwards' fails without any failure", output: check.output)
        }
        if work.isRequest, !work.isMixed {
          notes.append("Not explored, because it uses no item: \(FailureCase(work: work)).")
        }
        continue
      }
      // The check may need the work that follows.
      if !plan.isLast(work), check != nil {
        run.checks = []
        notes.append("'afterwards' does not count for \(FailureCase(work: work)), after which it fails anyway.")
      }
      works.append(work)
      records[work] = [run]
    }
    if works.isEmpty, let skipped { throw skipped }
    if let failedCheck { throw failedCheck }
    firstRoundEnd = .now
  }

  /// Once a table with a time to live shows up, expired items stay, unless the program needs their deletion.
  private func firstReference(_ work: WorkChoice, on runner: CaseRunner) async throws -> RunRecord {
    let tables = runner.lane.tables
    let hadMetExpiry = await tables.hasMetExpiry
    let run = try await reference(work, on: runner)
    guard !hadMetExpiry, await tables.hasMetExpiry else { return run }
    await tables.keepExpiredItems(true)
    let kept = try await reference(work, on: runner)
    guard run.firstProcess.hasSucceeded, !kept.firstProcess.hasSucceeded else { return kept }
    await tables.keepExpiredItems(false)
    notes.append("The command fails unless expired items are deleted within seconds. DynamoDB may take days.")
    return run
  }

  /// Both requests use items, and the earlier one writes. The later one may write only if it comes first.
  private func canConflict(_ work: WorkChoice) -> Bool {
    let alone = work.requests.sorted().compactMap { records[WorkChoice(requests: [$0])]?.first }
    return alone.count == 2 && alone[0].attempts.contains(where: \.hasWritten)
  }

  func runSecondRound(on runner: CaseRunner) async throws {
    for work in works {
      if let shifted = try await shiftedReference(work, on: runner) {
        records[work]?.append(shifted)
      } else {
        try await TaskTimer.sleep(until: firstRoundEnd + Self.spacing)
      }
      try await grow(work, to: 2, on: runner)
    }
  }

  /// Adds at least one run. So what has changed with the clock since the first run is seen to vary.
  ///
  /// - Parameter starts: so many must be seen to succeed in a row, before a case is blamed for the last one's failure.
  func refresh(_ work: WorkChoice, starts: Int, on runner: CaseRunner) async throws {
    guard let known = records[work]?.map(\.continued.processes.count).max(), let count = records[work]?.count else {
      return
    }
    if starts > known { try await add(work, followUps: starts - 2, on: runner) }
    try await grow(work, to: max(count + 1, Self.countForProof), on: runner)
  }

  private func grow(_ work: WorkChoice, to count: Int, on runner: CaseRunner) async throws {
    while records[work, default: []].count < count { try await add(work, followUps: 0, on: runner) }
    baselines[work] = Baseline(records[work, default: []], ignoring: plan.ignored)
  }

  private func add(_ work: WorkChoice, followUps: Int, on runner: CaseRunner) async throws {
    let run = try await reference(work, on: runner, followUps: followUps)
    if run.attempts.isEmpty, run.processes[0].end.isSuccess {
      let reason = "only the first run of the command made calls, so it remembers its result; \(Self.cacheAdvice)"
      throw Obstacle(reason: reason, output: run.firstProcess.output)
    }
    if let obstacle = obstacle(in: run, advice: "let --before remove the files of earlier runs") { throw obstacle }
    records[work, default: []].append(run)
  }

  /// Nil if the clock cannot be shifted, or if the program acts otherwise on that day.
  private func shiftedReference(_ work: WorkChoice, on runner: CaseRunner) async throws -> RunRecord? {
    guard shiftsClock != false, plan.lease.seconds > 0, ShiftedClock.isInstalled, let usual = records[work]?.first
    else { return nil }
    // An error that the library has not caused comes again in the next run.
    let run = try? await reference(work, on: runner, clockShift: Self.shiftSeconds)
    try Task.checkCancellation()
    guard let run, run.clockShift > 0, run.processes.map(\.end) == usual.processes.map(\.end) else {
      shiftsClock = shiftsClock ?? false
      return nil
    }
    shiftsClock = true
    let writes = [run, usual].map { $0.attempts.filter(\.hasWritten).map(\.call.operation).sorted() }
    return writes[0] == writes[1] ? run : nil
  }

  private func reference(_ work: WorkChoice, on runner: CaseRunner, clockShift: Double = 0, followUps: Int = 0)
    async throws -> RunRecord
  {
    let run = try await runner.reference(
      work, after: records[work]?.first, clockShift: clockShift, followUps: followUps)
    starts += run.continued.processes.count
    guard run.unmocked.isEmpty else { throw Obstacle(reason: Mocks.advice(for: run.unmocked)) }
    return run
  }

  private func obstacle(in reference: RunRecord, advice: String) -> Obstacle? {
    let run = reference.firstProcess
    let end = run.processes[0].end
    let reason: String
    if end == .timedOut {
      reason =
        "without any failure, the command did not end within 2 minutes or --budget, \(ExploreLimits.attemptsMax) "
        + "calls and \(ExploreLimits.versionBytesMax >> 20) MB of written items; explore a small piece of work"
    } else if !end.isSuccess {
      reason = "the command \(end.text) without any failure; if need be, \(advice)"
    } else if plan.isTrigger, !run.hasDeliveries {
      reason = "the stream has no record for the handler; let --before change some items of its table"
    } else if run.attempts.isEmpty, run.output.contains("(cached)") {
      reason = "the command made no call, and printed a cached result; \(Self.cacheAdvice)"
    } else if !run.attempts.contains(where: { $0.error == nil || plan.service != nil && $0.hasFailedCondition }) {
      reason =
        "the command read and wrote no item; its client must use AWS_ENDPOINT_URL or --port, and if need be, \(advice)"
    } else {
      return nil
    }
    return Obstacle(reason: reason, output: run.output)
  }
}
