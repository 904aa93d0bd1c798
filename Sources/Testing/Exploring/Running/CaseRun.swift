internal import CallAnalysis
internal import Client
internal import Drills
internal import Environment
internal import OS

/// Runs the user's commands for one case, from empty tables.
actor CaseRun {
  private let plan: ExplorePlan
  private let failures: FailureCase
  private let tables: ExploredTables
  private let director: CallDirector
  /// One run without failures, if that is known yet.
  private let usual: RunRecord?
  private var results: [Int: CommandResult] = [:]
  private var running: [Int: CommandTask] = [:]
  private var secondCopy: Task<Void, any Error>?
  private var holdsFirstCopy = false
  /// A fault of Gantry's own, which voids the case.
  private var trouble: (any Error)?
  /// The time that the user's commands took.
  private(set) var commandSeconds = 0.0

  init(_ plan: ExplorePlan, _ failures: FailureCase, _ tables: ExploredTables, usual: RunRecord?) {
    (self.plan, self.failures, self.tables, self.usual) = (plan, failures, tables, usual)
    director = CallDirector(failures, tables)
  }

  /// - Parameter checksBetween: `afterwards` also runs before each start of the command.
  func run(checksBetween: Bool) async throws -> RunRecord {
    try await tables.reset()
    if let result = await shell(plan.before), !result.end.isSuccess {
      try Task.checkCancellation()
      throw CommandError("the command 'before' \(result.end.text):\n\(result.output)")
    }
    if failures.has(.staleRead) { try await tables.keepOldVersions() }
    var checks: [CommandResult?] = []
    var startsWithoutChild = 0
    var missesChild = false
    repeat {
      if checksBetween { checks.append(await shell(plan.afterwards)) }
      let start = ContinuousClock.now
      try await self.start(results.count)
      try await withTaskCancellationHandler {
        try await secondCopy?.value
      } onCancel: { [secondCopy] in
        secondCopy?.cancel()
      }
      commandSeconds += secondCopy == nil ? last?.seconds ?? 0 : start.duration(to: .now) / .seconds(1)
      if let trouble { throw trouble }
      missesChild = await director.hasUnreadChild && last?.end.isSuccess == true
      if missesChild { startsWithoutChild += 1 }
    } while startsAgain(missesChild: missesChild)
    // Otherwise `afterwards` would read old versions too.
    if failures.has(.staleRead) { try await tables.endRules() }
    checks.append(await shell(plan.afterwards))
    try Task.checkCancellation()
    return RunRecord(
      failures: failures, attempts: await director.attempts, processes: results.sorted { $0.key < $1.key }.map(\.value),
      checks: checks.compactMap { $0 }, startsWithoutChild: startsWithoutChild)
  }

  private var last: CommandResult? { results[results.count - 1] }

  /// A command that has failed starts again, as its user or a queue would make it. That happens once for each failure.
  /// A consumer that has missed a new shard may find it at its next start.
  private func startsAgain(missesChild: Bool) -> Bool {
    guard let end = last?.end, end != .timedOut, !Task.isCancelled, !failures.has(.interleaved) else { return false }
    return failures.runsTwice
      ? results.count == 1 && end.isSuccess : (!end.isSuccess || missesChild) && results.count <= failures.steps.count
  }

  /// - Parameter process: nil for `before` and `afterwards`.
  private func execute(_ command: UserCommand, timeout: Span, as process: Int? = nil) async -> CommandResult {
    var command = command
    command.endsAbruptly = { process != nil }
    let start = ContinuousClock.now
    let task = CommandTask(command, timeout: timeout, keeps: true, echoes: false)
    if let process { running[process] = task }
    let (end, output) = await task.wait()
    return CommandResult(end: end, output: output, seconds: start.duration(to: .now) / .seconds(1))
  }

  private func shell(_ line: String?) async -> CommandResult? {
    guard let line else { return nil }
    let variables = tables.cluster.variables(endpoint: tables.cluster.api.description)
    let result = await execute(.shell(line, variables), timeout: firstTimeout)
    commandSeconds += result.seconds
    return result
  }

  private var firstTimeout: Span { max(plan.budget, .seconds(60)) }

  private func start(_ process: Int) async throws {
    let cluster = tables.cluster
    let endpoint = try await ApplicationEndpoint.start(
      over: [ProxiedCoordinator(name: "", region: cluster.region, endpoint: cluster.api)], showsKeys: plan.showsKeys,
      gate: { await self.answer($0, of: process) })
    // By default boto3 takes 25 s to give up.
    let added = ["GANTRY_EXPLORE": "1", "AWS_MAX_ATTEMPTS": "2"]
    var variables = cluster.variables(endpoint: endpoint.url).merging(added) { own, _ in own }
    variables["GANTRY_DRILL_RUN"] = "1"
    let timeout = usual.map {
      .seconds(UInt64(ExploreLimits.graceSeconds + 10 * $0.processes[0].seconds)) + plan.lateness
    }
    var result = await execute(
      UserCommand(words: plan.command, variables: variables), timeout: timeout ?? firstTimeout, as: process)
    if await director.isFull { result.end = .timedOut }
    await endpoint.endRun(wasCutShort: !result.end.isSuccess)
    result.findings = await endpoint.stop(origin: .now).findings
    results[process] = result
  }

  private func answer(_ call: WaitingCall, of process: Int) async -> HTTPResponse? {
    guard running[process]?.isStopping == false else { return nil }
    do {
      let isChosen =
        call.operation == "DescribeStream"
        && failures.steps.contains { $0.kind.closesShard && $0.call == .firstListing }
      if call.kind == .control && !isChosen || call.isExempt { return try await director.pass(call, of: process) }
      let cue = await director.cue(call, of: process)
      if cue.failure == .interleaved { try await runSecondCopy() }
      while process == 0, holdsFirstCopy { try await TaskTimer.sleep(for: .milliseconds(5)) }
      let answer = try await director.serve(call, cue)
      // The process dies before its connection breaks, so it cannot react to that.
      if await director.isFull || cue.failure == .killed { await running[process]?.kill() }
      if cue.failure == .lateAnswer { try await TaskTimer.sleep(for: .nanoseconds(plan.lateness.nanoseconds)) }
      return answer
    } catch is CancellationError {
      return nil
    } catch {
      trouble = trouble ?? error
      await running[process]?.kill()
      return nil
    }
  }

  /// Returns when it has ended, or seems to wait for a lock of the first copy.
  private func runSecondCopy() async throws {
    secondCopy = Task { try await start(1) }
    holdsFirstCopy = true
    defer { holdsFirstCopy = false }
    let deadline = ContinuousClock.now + .seconds(5 + 5 * (usual?.processes[0].seconds ?? 0))
    while results[1] == nil, .now < deadline, await director.idleAttempts <= (usual?.attempts.count ?? 0) + 1 {
      try await TaskTimer.sleep(for: .milliseconds(5))
    }
  }
}
