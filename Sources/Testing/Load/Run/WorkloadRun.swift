internal import Items
internal import ReportKit
internal import Synchronization
internal import TableKit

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
    settings.samplesCapacity = !plan.wire.asksForCapacity || plan.descriptions != nil
    settings.samplesIndexes = plan.isAtGantry
    if plan.descriptions != nil { settings.sampledShare = settings.sampledShare ?? 1 }
    if plan.explainsTail { settings.timedTables = plan.designs }
    let name = RunName(
      workload: plan.workload.name, endpoints: plan.wire.names, seed: plan.seed)
    let shares = (0..<settings.threads).map(settings.share)
    run = try LoadRun(
      settings, name: name, wire: plan.wire,
      sources: earlier?.run.usedSources.withLock { $0 }
        ?? shares.map { plan.workload.source(seed: plan.seed, thread: $0.thread, threads: $0.threads) })
  }

  /// What a report will say of the load before it has run.
  public var heading: RunSettings { run.heading }

  /// As ``LoadRun/run(_:)``.
  public func run(_ events: LoadEvents = LoadEvents()) throws(LoadError) -> RunReport {
    let before = MachineTime.now
    var report: RunReport = try run.run(events)
    let share: Double? = MachineTime.now.busyShare(since: before)
    if let share, share > LoadLimits.busyShare { report.tail?.busyShare = share }
    report.settings.overrides = plan.workload.overrides
    report.assertions = plan.workload.ownAssertions(in: report)
    report.cost = CostEstimate(
      calls: report.billedCalls, seconds: report.elapsedMs / 1_000, regions: plan.regions, prices: plan.prices)
    if let note = report.costCaution { report.cost?.notes.append(note) }
    return report
  }

  /// As ``LoadRun/stop()``.
  public func stop() { run.stop() }
}
