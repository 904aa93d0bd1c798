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

/// Runs the drill's command again and again until the faults are over.
final class CommandRuns: Sendable {
  private let plan: ApplicationPlan
  private let endpoint: ApplicationEndpoint
  private let faults: FaultLog
  private let running: RunningCommand
  private let notes: @Sendable (String) -> Void
  private let repeats: Mutex<Bool> = Mutex(true)
  private let isOver: Mutex<Bool> = Mutex(false)

  init(_ course: ApplicationCourse) {
    (plan, endpoint, faults) = (course.drill.application, course.endpoint, course.faults)
    (running, notes) = (course.cluster.command, course.notes)
  }

  var hasEnded: Bool { isOver.withLock { $0 } }

  /// The run that is under way is the last one.
  func stopRepeating() { repeats.withLock { $0 = false } }

  /// Ends early if faults could show nothing: the command fails without them, or does not use the cluster.
  /// A run that the drill's end cuts short is left out, unless it is a service's.
  func run(_ variables: [String: String], since origin: ContinuousClock.Instant) async -> [CommandRun] {
    defer { isOver.withLock { $0 = true } }
    var runs: [CommandRun] = []
    var command: UserCommand = UserCommand(words: plan.command, variables: variables)
    endpoint.learnFaults(since: origin) { [faults] in faults.faults.compactMap(KnownFault.init) }
    // A server passes errors on in its answers, not in its exit status.
    let isServer = plan.isService || !plan.probes.isEmpty
    repeat {
      command.variables["GANTRY_DRILL_RUN"] = "\(runs.count + 1)"
      let from: Double = Clocks.seconds(ContinuousClock.now - origin)
      let (end, output) = await running.run(command, by: plan, at: endpoint)
      let to: Double = Clocks.seconds(ContinuousClock.now - origin)
      guard let end else {
        await endpoint.endRun(wasCutShort: true)
        notes("\(Clocks.shown(to))  run \(runs.count + 1) was killed")
        runs.record(CommandRun(fromSeconds: from, toSeconds: to, wasKilled: true))
        continue
      }
      await endpoint.endRun(wasCutShort: end == .stopped || end == .timedOut, succeeded: isServer ? nil : end.isSuccess)
      notes("\(Clocks.shown(to))  run \(runs.count + 1) \(end.text)")
      if end == .stopped, !plan.isService { break }
      let isGood: Bool = plan.isService ? end == .stopped : end.isSuccess
      runs.record(CommandRun(fromSeconds: from, toSeconds: to, failure: isGood ? nil : end.text, output: output))
      let calls: Int = await endpoint.dataCalls
      if plan.isService || calls == 0 || (!isGood && faults.faults.isEmpty) { break }
    } while repeats.withLock({ $0 }) && !Task.isCancelled
    return runs
  }
}
