internal import Environment
internal import Glibc
internal import ReportKit
internal import Synchronization
internal import TableKit

/// Runs the trials of a ``RateSearch``.
package final class RateFinder: Sendable {
  /// A confirmation takes so many times as long as a trial.
  private static let confirmationLength: UInt64 = 3
  private static let confirmedOperationsMin = 100.0
  private static let samplesOfTrial = 5_000.0

  private let plan: WorkloadPlan
  private let first: Stage
  private let assertions: [Assertion]
  private let rateMax: Double
  private let state = Mutex<(run: WorkloadRun?, isStopped: Bool)>((nil, false))

  /// - Parameter plan: of the first trial.
  package init(_ plan: WorkloadPlan, _ assertions: [Assertion], rateMax: Double) {
    guard case .open(let stages) = plan.settings.pace else { fatalError("A search for a rate needs an open loop.") }
    (self.plan, first, self.assertions, self.rateMax) = (plan, stages[0], assertions, rateMax)
  }

  /// From any thread.
  package func stop() {
    state.withLock { state in
      state.isStopped = true
      state.run?.stop()
    }
  }

  /// Blocks the calling thread. Returns the report of the confirmed or else the last run, with the finding.
  package func run(progress: (String) -> Void) throws -> RunReport {
    progress(
      "searching for the highest rate, in trials of \(Decimals.shortest(first.length.milliseconds / 1_000, 3)) s")
    var evidence = RateEvidence(
      limits: assertions.filter(\.limitsRate), threads: plan.settings.threads, designs: plan.designs)
    let start = MachineTime.now
    usleep(500_000)
    evidence.machineShareAtRest = MachineTime.now.busyShare(since: start)
    var search = RateSearch(from: first.from, to: rateMax)
    while let attempt = search.next {
      let (before, stalls) = (MachineTime.now, StallWatch())
      defer { stalls.stop() }
      var report = try run(attempt)
      if state.withLock({ $0.isStopped }) {
        report.rateFinding = RateFinding(interrupted: evidence.trials)
        return report
      }
      var trial = RateTrial(
        attempt, report, limits: evidence.limits, machineShare: MachineTime.now.busyShare(since: before))
      trial.stallMs = stalls.take().longestMs
      progress(
        "\(Decimals.shortest(trial.rate, 2)) a second: p99 \(Decimals.fixed(report.total.latency.p99Ms, 2)) ms, \(trial.verdict)"
      )
      evidence.trials.append(trial)
      search.take(trial.outcome)
    }
    let confirmation = evidence.trials.last { $0.isHeld && $0.attempt.isConfirmation }
    var report = (confirmation ?? evidence.trials[evidence.trials.count - 1]).report
    report.assertions += try assertions.map { try $0.result(in: report) }
    let found = search.confirmed.map { "\(Decimals.shortest($0, 2)) a second" }
    report.assertions.append(
      AssertionResult(text: "a rate is confirmed", isHeld: found != nil, measured: found ?? "none"))
    // The forecast needs more keys than one trial has.
    report.samples = Array(evidence.trials.flatMap(\.report.samples).suffix(LoadLimits.samplesMax))
    report.rateFinding = RateFinding(rate: search.confirmed, evidence)
    return report
  }

  private func run(_ attempt: RateSearch.Attempt) throws(LoadError) -> RunReport {
    let enough = UInt64(Self.confirmedOperationsMin / attempt.rate * 1e9)
    let long = Span(nanoseconds: max(first.length.nanoseconds * Self.confirmationLength, enough))
    let stage = Stage.steady(attempt.rate, attempt.isConfirmation ? long : first.length)
    var plan = plan
    plan.settings.pace = .open([stage])
    plan.settings.sampledShare = Self.samplesOfTrial / stage.operations
    let run = try WorkloadRun(plan, after: state.withLock { $0.run })
    state.withLock { state in
      state.run = run
      if state.isStopped { run.stop() }
    }
    return try run.run()
  }
}
