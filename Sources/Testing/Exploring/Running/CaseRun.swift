internal import CallAnalysis
internal import Client
internal import Drills
internal import Environment
internal import OS

/// Runs one case: it starts the user's work, passes its calls to a ``CallDirector``, and starts it again if need be.
actor CaseRun {
  private let plan: ExplorePlan
  private let lane: Lane
  private let program: any ExploredProgram
  private let failures: FailureCase
  private let director: CallDirector
  /// The first run without failures. Nil in that run itself.
  private let usual: RunRecord?
  /// Nil in all runs without failures.
  private let baseline: Baseline?
  private let shiftsClock: Bool
  private var record: RunRecord
  private var results: [Int: CommandResult] = [:]
  private var running: [Int: Task<CommandResult, any Error>] = [:]
  private var secondCopy: Task<Void, any Error>?
  private var turns: Turns
  /// The holder of a lease waits for its end, before the second copy starts.
  private var isStalling = false
  /// An attempt that is on its way, and whether its client has given it up.
  private var lateRequest: (call: WaitingCall, cue: CallDirector.Cue, isGivenUp: Bool)?
  /// Whether all signed calls so far came from a shifted clock.
  private var isClockAhead: Bool?
  /// A fault of Gantry's own, which voids the case.
  private var trouble: (any Error)?
  /// The time of the user's work, and of waiting for the clock.
  private var workSeconds = 0.0

  init(_ runner: CaseRunner, _ failures: FailureCase, usual: RunRecord?, baseline: Baseline?, shiftsClock: Bool) {
    plan = runner.lane.plan
    lane = runner.lane
    program = runner.program
    self.failures = failures
    self.usual = usual
    self.baseline = baseline
    self.shiftsClock = shiftsClock
    director = CallDirector(failures, runner.lane.tables)
    record = RunRecord(failures: failures)
    turns = Turns(usual: usual, stall: failures.has(.stalled) ? .nanoseconds(plan.lease.patience.nanoseconds) : nil)
  }

  func run() async throws -> RunRecord {
    try await run(ahead: 0) {
      guard let baseline, await mayFollowUp(baseline) else { return }
      try await followUp(baseline)
    }
  }

  /// - Parameter clockShift: in seconds. The record has it only if the program's calls have shown it.
  func runReference(ahead clockShift: Double, followUps: Int) async throws -> RunRecord {
    try await run(ahead: clockShift) {
      for _ in 0..<followUps where record.hasSucceeded { try await startNext(timeout: timeout) }
    }
  }

  private func run(ahead clockShift: Double, followUp: () async throws -> Void) async throws -> RunRecord {
    let began = ContinuousClock.now
    let earlierShellSeconds = lane.shellSeconds
    lane.clockShift = clockShift
    lane.current = self
    defer { lane.current = nil }
    try await program.prepare(for: failures)
    if failures.has(.staleRead) { try await lane.tables.keepOldVersions() }
    try await runStarts()
    if await mayAwaitLease() { try await startAfterLease() }
    // Otherwise `afterwards` and the follow-up would read old versions too.
    if failures.has(.staleRead) { try await lane.tables.endRules() }
    if usual == nil || baseline?.record.checks.isEmpty == false { await check() }
    let starts = record.processes.count
    try await followUp()
    record.setApartFollowUps(after: starts)
    try Task.checkCancellation()
    if isClockAhead == true { record.clockShift = clockShift }
    let userSeconds = workSeconds + lane.shellSeconds - earlierShellSeconds
    record.ownSeconds = max(0, began.duration(to: .now) / .seconds(1) - userSeconds)
    return record
  }

  /// After an expiry, or if a second run without failures fails, the work may rightly fail.
  private func mayFollowUp(_ baseline: Baseline) async -> Bool {
    let isFull = await director.isFull
    let isRepeatable = !plan.startsOnce && baseline.succeeds(afterRuns: 1) && !failures.has(.expired)
    return isRepeatable && failures.counterpart == nil && record.hasMetFailures && !isFull
  }

  /// Starts the work once more, unless its restart is stuck already. If it is stuck, time passes. If it is still locked
  /// out then, the lock is removed as a person would do it.
  private func followUp(_ baseline: Baseline) async throws {
    var judge: FollowUpJudge { FollowUpJudge(baseline: baseline, run: record) }
    if !judge.isStuck, !record.hasTimedOut { try await startNext(timeout: timeout) }
    if judge.mayImproveWithTime, plan.lease.seconds > 0, record.processes.last?.secondsPassed == 0 {
      try await startAfterLease()
    }
    guard let lock = judge.leftLock, let taking = record.changes.first(where: { $0.item == lock }) else { return }
    try await lane.tables.restore(lock, to: taking.old)
    try await startNext(timeout: timeout)
    amendLastStart { $0.followsUnlocking = true }
  }

  private func runStarts() async throws {
    var missesChild = false
    repeat {
      if usual == nil { await check() }
      if failures.secondsToPass > 0, results.count == (failures.runsTwice ? 1 : 0) { try await letItemExpire() }
      try await startNext(timeout: failures.has(.stalled) ? timeoutOfStall : timeout)
      missesChild = await director.hasUnreadChild && record.processes.last?.end.isSuccess == true
      if missesChild { record.startsWithoutChild += 1 }
    } while startsAgain(missesChild: missesChild)
  }

  private func letItemExpire() async throws {
    let seconds = failures.secondsToPass
    record.hasLackedTime = !shiftsClock && seconds > plan.lease.secondsToPass(lockSeconds: seconds, shiftsClock: false)
    if !record.hasLackedTime { try await letPass(seconds: seconds, shifting: shiftsClock) }
  }

  private func check() async {
    if let result = await program.check() { record.checks.append(result) }
  }

  private var mayRestart: Bool { !plan.startsOnce && !failures.hasSecondCopy && !failures.hasCounterparts }

  /// A command that has failed starts again, as its user or a queue would make it. That happens once for each failure.
  /// A consumer that has missed a new shard may find it at its next start.
  private func startsAgain(missesChild: Bool) -> Bool {
    guard let end = record.processes.last?.end, end != .timedOut else { return false }
    if failures.runsTwice { return results.count == 1 && end.isSuccess }
    return mayRestart && (!end.isSuccess || missesChild) && results.count <= failures.steps.count
  }

  private func mayAwaitLease() async -> Bool {
    let isFull = await director.isFull
    guard let baseline, mayRestart, !isFull, plan.lease.seconds > 0, record.hasMetFailures else { return false }
    return RunJudge(baseline: baseline, run: record).mayAwaitLease
  }

  private func startAfterLease() async throws {
    let lock = baseline.flatMap { LockJudge(baseline: $0, run: record).blocker?.lock }
    let seconds = plan.lease.secondsToPass(lockSeconds: lock?.seconds, shiftsClock: shiftsClock)
    try await letPass(seconds: seconds, shifting: shiftsClock)
    let wasWaiting = record.processes.last?.end == .timedOut
    try await startNext(timeout: wasWaiting ? timeout + plan.lease.patience : timeout)
    noteBeforeLastStart(seconds)
  }

  private func noteBeforeLastStart(_ seconds: Double) {
    amendLastStart {
      $0.secondsPassed = seconds
      $0.hasWaitedOutLease = seconds >= plan.lease.seconds
    }
  }

  private func amendLastStart(_ change: (inout CommandResult) -> Void) {
    change(&record.processes[record.processes.count - 1])
    results[record.processes.count - 1] = record.processes.last
  }

  /// Both copies of a request run in one process, and so on one clock.
  private var shiftsSecondCopy: Bool { shiftsClock && plan.service == nil }

  private var stallSeconds: Double {
    let lock = baseline?.lock(guarding: failures.steps[0].call)
    return plan.lease.secondsOfStall(lockSeconds: lock?.seconds, shiftsClock: shiftsSecondCopy)
  }

  /// The stalled copy waits for the lease, and then for all of the second copy.
  private var timeoutOfStall: Span {
    timeout + timeout + plan.lease.patience + .seconds(shiftsSecondCopy ? 0 : UInt64(stallSeconds.rounded(.up)))
  }

  private func letPass(seconds: Double, shifting: Bool) async throws {
    if shifting {
      lane.clockShift += seconds
    } else {
      try await TaskTimer.sleep(for: .seconds(seconds))
      workSeconds += seconds
    }
  }

  private var timeout: Span {
    // A time-out without failures ends the exploration. On a shifted clock it only ends the shifting.
    guard let usual, baseline != nil || lane.clockShift > 0 else { return plan.firstTimeout }
    // The usual run had the processors for itself.
    let factor = Double(9 + plan.jobs)
    return .seconds(UInt64(ExploreLimits.graceSeconds + factor * usual.longestSeconds)) + plan.lateness
  }

  /// Returns when the work has ended, and its second copy too.
  private func startNext(timeout: Span) async throws {
    let began = ContinuousClock.now
    let process = results.count
    _ = await lane.endpoint(copy: 0).takeFindings(wasCutShort: true)
    do { try await finish(begin(process, timeout: timeout), as: process) } catch {
      trouble = trouble ?? error
      secondCopy?.cancel()
    }
    let secondCopy = secondCopy.take()
    try await withTaskCancellationHandler {
      try await secondCopy?.value
    } onCancel: {
      secondCopy?.cancel()
    }
    try Task.checkCancellation()
    if let trouble { throw trouble }
    if let late = lateRequest.take() { _ = try await director.serve(late.call, late.cue) }
    try await lane.mocks.returnMessages()
    workSeconds += secondCopy == nil ? results[process]?.seconds ?? 0 : began.duration(to: .now) / .seconds(1)
    record.attempts = await director.attempts
    record.processes = results.sorted { $0.key < $1.key }.map(\.value)
    if secondCopy != nil, failures.has(.stalled) { noteBeforeLastStart(stallSeconds) }
    let objects = await lane.mocks.objects
    if !objects.everStored.isEmpty || usual?.remains.isEmpty == false {
      record.remains.append(Remains(objects: objects, items: try await director.storedItems()))
    }
  }

  private func copy(of process: Int) -> Int { failures.hasSecondCopy && process == 1 ? 1 : 0 }

  private func begin(_ process: Int, timeout: Span) -> Task<CommandResult, any Error> {
    let variables = lane.variables(copy: copy(of: process))
    let start = WorkStart(process: process, failures: failures, variables: variables, timeout: timeout)
    let work = Task { [program] in try await program.run(start) }
    running[process] = work
    turns.give(to: process, at: .now)
    return work
  }

  private func finish(_ work: Task<CommandResult, any Error>, as process: Int) async throws {
    defer {
      running[process] = nil
      if let other = running.keys.first { turns.give(to: other, at: .now) }
    }
    var result = try await withTaskCancellationHandler(operation: { try await work.value }, onCancel: work.cancel)
    if await director.isFull { result.end = .timedOut }
    if !plan.sharesEndpoint || running.count == 1 {
      result.findings = await lane.endpoint(copy: copy(of: process)).takeFindings(wasCutShort: !result.end.isSuccess)
      result.findings.removeAll { $0.concernsOnly(plan.ignored) }
    }
    results[process] = result
  }

  /// Returns when it is dead.
  private func kill(_ process: Int) async {
    running[process]?.cancel()
    _ = await running[process]?.result
  }

  /// The process that a new call comes from. Nil between pieces of work.
  func sender(atEndpointOf copy: Int) -> Int? {
    let haveOwnEndpoints = failures.hasSecondCopy && !plan.sharesEndpoint && results.count < 2
    let process = haveOwnEndpoints ? copy : turns.holder
    return running[process] == nil ? nil : process
  }

  func answer(_ call: WaitingCall, of process: Int) async -> HTTPResponse? {
    guard running[process]?.isCancelled == false else { return nil }
    if baseline == nil, lane.clockShift > 0, isClockAhead != false {
      isClockAhead = ShiftedClock.isAhead(call.request, by: lane.clockShift) ?? isClockAhead
    }
    do {
      if call.isForeign, await !lane.mocks.isCounted(call) {
        if lane.mocks.isRefused(call) { record.unmocked.formUnion(call.tables) }
        return try await lane.mocks.pass(call)
      }
      let isChosen =
        call.operation == "DescribeStream"
        && failures.steps.contains { $0.kind.closesShard && $0.call == .firstListing }
      if call.kind == .control && !isChosen || call.isExempt { return try await director.pass(call, of: process) }
      let cue = await director.cue(call, of: process)
      if cue.failure == .stalled { try await stall() }
      if cue.failure?.startsSecondCopy == true { startSecondCopy() }
      if try await !arrivesInTime(call, cue) { return nil }
      try await awaitTurn(of: process)
      let answer = try await call.isForeign ? serveByMock(call, cue) : director.serve(call, cue)
      // The process dies before its connection breaks, so it cannot react to that.
      if await director.isFull || cue.failure == .killed { await kill(process) }
      if cue.failure == .lateAnswer { try await TaskTimer.sleep(for: .nanoseconds(plan.lateness.nanoseconds)) }
      return answer
    } catch is CancellationError {
      return nil
    } catch {
      trouble = trouble ?? error
      await kill(process)
      return nil
    }
  }

  /// Such calls take no turns, because a long poll would hold up all others.
  private func serveByMock(_ call: WaitingCall, _ cue: CallDirector.Cue) async throws -> HTTPResponse? {
    let (attempt, answer) = try await lane.mocks.perform(call, cue)
    await director.add(mocked: attempt)
    return answer
  }

  /// A late request that its client has given up takes effect when the work has ended.
  private func arrivesInTime(_ call: WaitingCall, _ cue: CallDirector.Cue) async throws -> Bool {
    guard cue.failure == .lateRequest, !call.isForeign else {
      if cue.name == lateRequest?.cue.name { lateRequest?.isGivenUp = true }
      return true
    }
    lateRequest = (call, cue, isGivenUp: false)
    try await TaskTimer.sleep(for: .nanoseconds(plan.lateness.nanoseconds))
    guard lateRequest?.isGivenUp == false else { return false }
    lateRequest = nil
    return true
  }

  /// The holder's other calls wait too, so that it cannot renew its lease.
  private func stall() async throws {
    isStalling = true
    defer { isStalling = false }
    try await letPass(seconds: stallSeconds, shifting: shiftsSecondCopy)
  }

  private func startSecondCopy() {
    let work = begin(1, timeout: failures.has(.stalled) ? timeoutOfStall : timeout)
    secondCopy = Task { try await finish(work, as: 1) }
  }

  private func awaitTurn(of process: Int) async throws {
    if running.count > 1 { turns.count(callOf: process, at: .now) }
    while isStalling || running.count > 1 && !turns.admits(process, at: .now) {
      try await TaskTimer.sleep(for: .milliseconds(5))
    }
  }
}

extension RunRecord {
  fileprivate mutating func setApartFollowUps(after starts: Int) {
    followUps = Array(processes[starts...])
    followUpAttempts = attempts.filter { $0.process >= starts }
    processes.removeLast(followUps.count)
    attempts.removeAll { $0.process >= starts }
  }
}
