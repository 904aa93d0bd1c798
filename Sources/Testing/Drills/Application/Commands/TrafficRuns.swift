internal import CallAnalysis
internal import Environment
internal import OS
internal import Synchronization

/// Runs `traffic` again and again beside a service. Its last run comes to its own end, so that its result counts.
final class TrafficRuns: Sendable {
  private static let pause = Duration.milliseconds(100)

  private let repeats = Atomic(true)

  func stopRepeating() { repeats.store(false, ordering: .relaxed) }

  func run(in course: ApplicationCourse, after probes: [ProbeWatch], since origin: ContinuousClock.Instant) async
    -> [CommandRun]
  {
    let plan = course.drill.application
    guard let line = plan.traffic else { return [] }
    while !Task.isCancelled, !probes.allSatisfy(\.hasSucceeded) {
      try? await TaskTimer.sleep(for: ApplicationAim.lookInterval)
    }
    var runs: [CommandRun] = []
    var failedStart: [CommandRun] = []
    repeat {
      var command = UserCommand.shell(line, course.sideVariables)
      command.variables["GANTRY_DRILL_RUN"] = "\(runs.count + 1)"
      let from = Clocks.seconds(.now - origin)
      // Without a probe, only the first success or the first fault ends the service's time to start.
      let isStarting = probes.isEmpty && runs.isEmpty && course.faults.faults.isEmpty
      let wasSilent = await course.endpoint.dataCalls == 0
      let (end, output) = await CommandOutput.run(command, timeout: plan.commandTimeout, keeps: plan.keepsOutput)
      if end == .stopped { break }
      let run = CommandRun(
        fromSeconds: from, toSeconds: Clocks.seconds(.now - origin), failure: end.isSuccess ? nil : end.text,
        output: output)
      if !end.isSuccess, isStarting, course.faults.faults.isEmpty || wasSilent {
        failedStart = [run]
      } else {
        runs.record(run)
        course.notes("\(Clocks.shown(run.toSeconds))  run \(runs.count) of 'traffic' \(end.text)")
      }
      try? await TaskTimer.sleep(for: Self.pause)
    } while repeats.load(ordering: .relaxed)
    return runs.isEmpty ? failedStart : runs
  }
}
