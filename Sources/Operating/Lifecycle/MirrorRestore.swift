internal import Admin
internal import Client
internal import OS
internal import PostgreSQL
internal import Restoring
internal import Sink
internal import Supervisor
internal import Topology

/// Binds the sink to the restored table. PostgreSQL has its own backup, so it may be behind that table or ahead of it.
struct MirrorRestore {
  private static let lookMs = 10_000
  private static let loadMinutesMax = 60

  let folder: DataFolder
  let topology: Topology
  let progress: @Sendable (String) -> Void

  /// Nil if PostgreSQL is not the cluster's own. Then a person rebinds the mirror.
  func run(report: RecoveryReport) async -> StoreOutcome? {
    guard topology.postgres != nil,
      let sink = (try? ClusterDescription.ofRunning(folder))?.processes.first(where: { $0.role == .sink }),
      let table = topology.sink?.table, let url = sink.postgres
    else { return nil }
    let timeMs = report.restoredTimeMs(of: table)
    do {
      let kept = try await bind(sink, to: table, report, PostgresTarget(url))
      let detail = "follows \(table); items that only the mirror had in that form: \(kept)"
      return StoreOutcome(
        "mirror", .restored, detail + (kept == 0 ? "" : ", kept in gantry_former_items"), timeMs: timeMs)
    } catch {
      return StoreOutcome("mirror", .failed, "\(error); see: \(folder.command("logs \(sink.name)"))")
    }
  }

  /// Returns how many items the load has set aside.
  private func bind(_ sink: DescribedProcess, to table: String, _ report: RecoveryReport, _ target: PostgresTarget)
    async throws
    -> Int
  {
    // It may be about to end, because it has met the table before its stream.
    try ClusterDown(folder).stop([sink])
    var earlier: Int?
    do {
      try await start(sink.name)
    } catch {
      guard ChildLog.causeOfEnd(folder.logPath(of: sink.name)) == SinkError.Cause.otherTable.rawValue else {
        throw error
      }
      try ClusterDown(folder).stop([sink])
      let timeMs = report.restoredTimeMs(of: table)
      // The mirror may still follow the table from before an earlier restore. A later time then proves no deletion.
      let isSameTable = try await TableBinding.isBound(table, toOneOf: report.formerIDs(of: table), target)
      // A table from the archive may truly have been empty.
      try await TableBinding.release(table, target, asOfMs: isSameTable ? timeMs ?? 0 : 0, allowsEmpty: timeMs != nil)
      earlier = try await TableBinding.formerItems(table, target)
      try await start(sink.name)
    }
    let deadline = ContinuousClock.now + .seconds(60 * Self.loadMinutesMax)
    progress("loading \(table) into the mirror")
    while try await !MirrorWait.run(target, table: table, timeoutMs: Self.lookMs, isLoadEnough: true) {
      try await awaitReading(sink.name)
      guard ContinuousClock.now < deadline else {
        throw CommandError("\(table) is not loaded after \(Self.loadMinutesMax) minutes")
      }
    }
    guard let earlier else { return 0 }
    return try await TableBinding.formerItems(table, target) - earlier
  }

  private func start(_ sink: String) async throws {
    try ControlClient.start(sink, folder)
    try await awaitReading(sink)
  }

  private func awaitReading(_ sink: String) async throws {
    let isReading = try await HTTPClient.during { http in
      try await Readiness(folder: folder, http: http).isServing(sink, withinMs: Readiness.timeoutMs)
    }
    guard isReading else { throw CommandError("\(sink) does not read the table's stream") }
  }
}
