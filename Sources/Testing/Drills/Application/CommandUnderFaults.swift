internal import CallAnalysis
internal import Environment
internal import OS

/// The command, its probes and the timeline, side by side.
struct CommandUnderFaults: Sendable {
  /// The command goes on for so long after the last step, to show that it recovers.
  private static let calm: Duration = .seconds(3)
  /// How much longer a service may take for its next call.
  private static let silenceSecondsMax: Double = 10

  private let course: ApplicationCourse
  private let runs: CommandRuns
  private let traffic = TrafficRuns()
  private let probes: [ProbeWatch]
  private let origin: ContinuousClock.Instant = .now
  private let instanceSteps: InstanceSteps

  init(_ course: ApplicationCourse) {
    self.course = course
    runs = CommandRuns(course)
    instanceSteps = InstanceSteps(course, since: origin)
    probes = course.drill.application.probes.map { ProbeWatch($0) }
  }

  private var plan: ApplicationPlan { course.drill.application }
  private var seconds: Double { Clocks.seconds(ContinuousClock.now - origin) }

  /// No process of the user is left when it returns or throws. If the task is cancelled, it returns what it has seen.
  func run() async throws -> ApplicationEvidence {
    let machine = MachineWatch(course.cluster)
    defer { machine.stop() }
    let before: ClusterObservation = try course.cluster.look()
    if course.drill.timeline.isEmpty { runs.stopRepeating() }
    let running: Task<[CommandRun], Never> = Task { await runs.run(since: origin) }
    let watching: Task<Void, Never> = Task { await watch() }
    let sending = Task { await traffic.run(in: course, after: probes, since: origin) }
    var evidence: ApplicationEvidence = ApplicationEvidence(origin: origin)
    var failure: (any Error)?
    do { try await accompany(running, sending, &evidence) } catch { failure = Task.isCancelled ? nil : error }
    evidence.seconds = seconds
    watching.cancel()
    sending.cancel()
    evidence.traffic = await sending.value
    running.cancel()
    await watching.value
    evidence.runs = await running.value
    if let failure { throw failure }
    if plan.instances > 1 { evidence.leases = await instanceSteps.aim.leases }
    let after: ClusterObservation = try course.cluster.look()
    course.faults.close(after)
    // Without a timeline, the command is free to cause faults itself.
    if !course.drill.timeline.isEmpty { evidence.surprises = course.faults.surprises(from: before, to: after) }
    evidence.faults = course.faults.faults
    evidence.probes = probes.map(\.tries)
    evidence.machine = machine.noise(origin: origin, faults: evidence.faults)
    return evidence
  }

  private func watch() async {
    await withDiscardingTaskGroup { group in
      for probe in probes { group.addTask { await probe.run(course.sideVariables, course.http, since: origin) } }
      group.addTask { await course.faults.keepWatching(course.cluster, since: origin) }
    }
  }

  /// Returns when the command has ended, or is to be ended.
  private func accompany(
    _ running: Task<[CommandRun], Never>, _ sending: Task<[CommandRun], Never>, _ evidence: inout ApplicationEvidence
  ) async throws {
    evidence.obstacle = try await awaitStart()
    guard evidence.obstacle == nil else { return }
    if !course.drill.timeline.isEmpty {
      guard try await causeFaults(while: running) else {
        evidence.obstacle = "the command ended before the last fault was over"
        return
      }
      let calls: Int = await course.endpoint.dataCalls
      let calmEnd: ContinuousClock.Instant = .now + Self.calm
      let timelineEnd: Double = seconds
      evidence.timelineEndSeconds = timelineEnd
      async let instances = awaitInstances(from: timelineEnd, atLeastUntil: calmEnd)
      evidence.convergence = try await Convergence.wait(for: course.cluster, ifAskedBy: course.drill, course.notes)
      try await TaskTimer.sleep(until: calmEnd)
      switch try await instances {
      case .stalled: return
      case .silent(let number):
        evidence.obstacle = "instance \(number) read and wrote nothing after the last step"
        return
      case .recovered: if plan.isService { evidence.obstacle = try await awaitRecovery(afterCalls: calls) }
      }
    }
    runs.stopRepeating()
    traffic.stopRepeating()
    if plan.traffic != nil { course.notes("\(Clocks.shown(seconds))  waiting for the end of 'traffic'") }
    _ = try await OnCancel.abandon { await (plan.isService ? sending : running).value }
    if course.drill.timeline.isEmpty {
      evidence.convergence = try await Convergence.wait(for: course.cluster, ifAskedBy: course.drill, course.notes)
    }
  }

  /// Waits for the first read or write, and for a success of each probe. Returns why the timeline cannot begin.
  private func awaitStart() async throws -> String? {
    while true {
      let isLate: Bool = seconds * 1_000 > plan.startTimeout.milliseconds
      let hasEnded: Bool = runs.hasEnded
      let hasCalled: Bool = await course.endpoint.dataCalls > 0
      let idle: Int? = await idleInstance()
      if let silent: Int = probes.firstIndex(where: { !$0.hasSucceeded }) {
        if hasEnded || isLate { return "probe \(silent + 1) did not succeed even without faults" }
      } else if hasCalled, let idle {
        if hasEnded || isLate { return "instance \(idle) read and wrote no item, so the timeline did not begin" }
      } else if hasCalled {
        return nil
      } else if hasEnded || (isLate && plan.isService) {
        return "the command read and wrote no item at the drill's endpoint; its client must use AWS_ENDPOINT_URL"
      }
      try await TaskTimer.sleep(for: ApplicationAim.lookInterval)
    }
  }

  /// One of several instances that has made no call yet.
  private func idleInstance() async -> Int? {
    for number in 1...plan.instances where plan.instances > 1 {
      if await course.endpoint.activity(of: number).calls == 0 { return number }
    }
    return nil
  }

  private func awaitInstances(from start: Double, atLeastUntil calmEnd: ContinuousClock.Instant) async throws
    -> InstanceRecovery.Outcome
  {
    guard plan.instances > 1 else { return .recovered }
    let recovery = InstanceRecovery(course: course, aim: instanceSteps.aim, origin: origin)
    return try await recovery.wait(from: start, atLeastUntil: calmEnd) { runs.hasEnded }
  }

  /// A service that hangs keeps running too. So it must call again, and each probe must succeed or exceed its gap.
  /// Returns what is missing.
  private func awaitRecovery(afterCalls calls: Int) async throws -> String? {
    let start: Double = seconds
    while !runs.hasEnded {
      if !probes.contains(where: { $0.isUndecided(since: start, at: seconds) }) {
        if await course.endpoint.dataCalls > calls { return nil }
        if seconds > start + Self.silenceSecondsMax { return "the service read and wrote nothing after the last step" }
      }
      try await TaskTimer.sleep(for: ApplicationAim.lookInterval)
    }
    return nil
  }

  /// Runs the timeline from now on. False if the command ended first.
  private func causeFaults(while running: Task<[CommandRun], Never>) async throws -> Bool {
    course.notes("\(Clocks.shown(seconds))  the application uses the cluster; the timeline begins")
    let offset: Span = Span(nanoseconds: UInt64(seconds * 1e9))
    var steps: [DrillStep] = course.drill.timeline
    for place in steps.indices { steps[place].at = steps[place].at + offset }
    let aim: ApplicationAim = ApplicationAim(
      endpoint: course.endpoint, cluster: course.cluster, http: course.http)
    let timeline: Timeline = Timeline(
      steps: steps, cluster: course.cluster, faults: course.faults, aim: aim, instances: instanceSteps,
      notes: course.notes)
    return try await withThrowingTaskGroup(of: Bool.self) { group in
      group.addTask {
        try await timeline.run(from: origin)
        return true
      }
      group.addTask {
        _ = try await OnCancel.abandon { await running.value }
        return false
      }
      defer { group.cancelAll() }
      return try await group.next() ?? false
    }
  }
}
