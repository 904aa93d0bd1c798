internal import CallAnalysis
internal import OS
internal import Synchronization

/// One run of a command, or one try of a probe. Times count from the first start of the drill's command.
struct CommandRun: Sendable, Equatable {
  var fromSeconds: Double
  var toSeconds: Double
  /// Nil if it succeeded or was killed.
  var failure: String?
  /// The end of what it printed, if that is kept.
  var output = ""
  /// A fault ended it, so it has neither succeeded nor failed.
  var wasKilled = false
  /// It failed while a fault kept its instance from working, or after that had lost its lease.
  var isExcused = false
  /// Among the runs of all instances, from 1.
  var number = 0
  /// Nil unless several run.
  var instance: Int?

  var counts: Bool { !wasKilled && !isExcused }

  /// - Parameter place: in its list.
  func name(at place: Int) -> String { instance.map { "run \(number) (instance \($0))" } ?? "run \(place + 1)" }

  func overlaps(_ band: FaultBand) -> Bool {
    band.fromSeconds <= toSeconds && fromSeconds <= band.toSeconds ?? .infinity
  }
}

extension [CommandRun] {
  /// Appends a run. It keeps its output only if it is among the first that failed.
  mutating func record(_ run: CommandRun) {
    var run = run
    if run.failure == nil || count(where: { !$0.output.isEmpty }) >= CommandOutput.runsMax { run.output = "" }
    append(run)
  }
}

/// Runs each instance of the drill's command again and again until the faults are over.
final class CommandRuns: Sendable {
  /// An instance of a service that has exited starts again after this time, as under a supervisor.
  private static let restartPause = Duration.seconds(1)

  private let course: ApplicationCourse
  private let repeats = Atomic(true)
  private let isOver = Atomic(false)
  private let count = Atomic(0)

  init(_ course: ApplicationCourse) { self.course = course }

  private var plan: ApplicationPlan { course.drill.application }
  private var isRepeating: Bool { repeats.load(ordering: .relaxed) && !Task.isCancelled }
  var hasEnded: Bool { isOver.load(ordering: .relaxed) }

  /// The runs that are under way are the last ones.
  func stopRepeating() { repeats.store(false, ordering: .relaxed) }

  /// Ends early if faults could show nothing: the command fails without them, or does not use the cluster.
  /// A run that the drill's end cuts short is left out, unless it is a service's.
  func run(since origin: ContinuousClock.Instant) async -> [CommandRun] {
    defer { isOver.store(true, ordering: .relaxed) }
    course.endpoint.learnFaults(since: origin) { [course] in course.faults.faults.compactMap(KnownFault.init) }
    return await withTaskGroup(of: [CommandRun].self) { group in
      for instance in course.instances { group.addTask { await self.run(instance, since: origin) } }
      var all: [CommandRun] = []
      for await runs in group {
        all += runs
        if isRepeating { group.cancelAll() }
      }
      return all.sorted { $0.number < $1.number }
    }
  }

  private func run(_ instance: CommandInstance, since origin: ContinuousClock.Instant) async -> [CommandRun] {
    var runs: [CommandRun] = []
    repeat {
      guard !instance.running.isDown else {
        try? await TaskTimer.sleep(for: ApplicationAim.lookInterval)
        continue
      }
      guard let run = await runOnce(instance, since: origin) else { break }
      runs.record(run)
      if run.wasKilled { continue }
      let hasFailedAlone = run.failure != nil && course.faults.faults.isEmpty
      if await course.endpoint.dataCalls == 0 || hasFailedAlone { break }
      guard plan.isService else { continue }
      if plan.instances == 1 { break }
      try? await TaskTimer.sleep(for: Self.restartPause)
    } while isRepeating
    return runs
  }

  private func runOnce(_ instance: CommandInstance, since origin: ContinuousClock.Instant) async -> CommandRun? {
    var run = CommandRun(fromSeconds: Clocks.seconds(.now - origin), toSeconds: 0)
    run.number = count.add(1, ordering: .relaxed).newValue
    run.instance = plan.instances > 1 ? instance.number : nil
    var command = UserCommand(words: instance.words, variables: instance.variables)
    command.variables["GANTRY_DRILL_RUN"] = "\(run.number)"
    let (end, output) = await instance.running.run(command, by: plan, at: course.endpoint)
    run.toSeconds = Clocks.seconds(.now - origin)
    // A server passes errors on in its answers, not in its exit status.
    let isServer = plan.isService || !plan.probes.isEmpty
    await course.endpoint.endRun(
      of: instance.number, wasCutShort: [nil, .stopped, .timedOut].contains(end),
      succeeded: isServer ? nil : end?.isSuccess)
    course.notes("\(Clocks.shown(run.toSeconds))  \(run.name(at: run.number - 1)) \(end?.text ?? "was killed")")
    guard let end else {
      run.wasKilled = true
      return run
    }
    if end == .stopped, !plan.isService { return nil }
    let isGood = plan.isService ? end == .stopped : end.isSuccess
    run.failure = isGood ? nil : end.text
    run.output = output
    return run
  }
}
