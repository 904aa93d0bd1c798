internal import Synchronization

/// One run of a plan.
public final class WorkloadRun: Sendable {
  private let run: LoadRun<HTTPWire, WorkloadSource>
  private let plan: WorkloadPlan

  public convenience init(_ plan: WorkloadPlan) throws(LoadError) { try self.init(plan, after: nil) }

  /// - Parameter earlier: a run that has ended. This one goes on with its operations, and so repeats no new key or token.
  init(_ plan: WorkloadPlan, after earlier: WorkloadRun?) throws(LoadError) {
    try plan.check()
    self.plan = plan
    var settings: LoadSettings = plan.settings
    settings.samplesCapacity = !plan.wire.asksForCapacity
    let name = RunName(
      workload: plan.workload.name, endpoints: plan.wire.names, seed: plan.seed)
    let threads = plan.settings.threads
    run = try LoadRun(
      settings, name: name, wire: plan.wire,
      sources: earlier?.run.usedSources.withLock { $0 }
        ?? (0..<threads).map { plan.workload.source(seed: plan.seed, thread: $0, threads: threads) })
  }

  /// What a report will say of the load before it has run.
  public var heading: RunSettings { run.heading }

  /// As ``LoadRun/run(_:)``.
  public func run(_ events: LoadEvents = LoadEvents()) throws(LoadError) -> RunReport {
    var report: RunReport = try run.run(events)
    report.settings.overrides = plan.workload.overrides
    report.assertions = plan.workload.ownAssertions(in: report)
    report.cost = CostEstimate(
      calls: report.billedCalls, seconds: report.elapsedMs / 1_000, regions: plan.regions, prices: plan.prices)
    return report
  }

  /// As ``LoadRun/stop()``.
  public func stop() { run.stop() }
}
