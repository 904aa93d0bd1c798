internal import Admin
internal import Client
internal import DocumentKit
internal import Glibc
package import Losses
package import OS
package import Restoring
package import Settings
internal import Supervisor
package import Topology

/// `gantry cluster restore` for a local cluster: starts its lost regions anew, and fills them.
package struct ClusterRestore: Sendable {
  /// Gives the copies in a region's archive, as `ListArchivedTables` does.
  package typealias ArchiveReader = @Sendable (ArchiveSettings, _ region: String) throws -> [UInt8]

  let folder: DataFolder
  private let source: String
  let progress: @Sendable (String) -> Void
  package var recovery: TableRecovery = TableRecovery()
  /// Nil: a fault of the archive shows only after the new nodes have started.
  package var readArchive: ArchiveReader?
  package var readCopies: CopiesReader?
  package var compareSources: SourceComparison.Reader?
  package var publicPort: Int?
  package var mirror: MirrorChoice = .asInTopology
  package var flags = EmulationFlags()
  /// Nodes that still hold data start empty. Their folders are renamed, not removed.
  package var discardsNodes: Bool = false
  package var waivers = ArchiveAdmission.Waivers()
  /// Keeps messages away from the charts that ``repeatErasures`` is about to remove.
  package var closeErasedCharts: @Sendable () async throws -> Void = {}
  /// Erases again the patients that the restored stores have brought back. Nil if none was ever erased.
  package var repeatErasures: @Sendable () async -> StoreOutcome? = { nil }
  /// Empty: those that are lost.
  package var regions: [String] = []
  /// False: the cluster ends with this process.
  package var staysUp: Bool = true

  /// - Parameter topology: nil: the one that the folder's cluster was started with.
  package init(_ folder: DataFolder, topology: String?, progress: @escaping @Sendable (String) -> Void)
    throws(CommandError)
  {
    let state: ClusterState? = try ClusterState.load(folder)
    guard let source: String = topology ?? state?.lastTopology else {
      throw CommandError("\(folder.path) does not tell which topology it had; name it with --topology", exitCode: 2)
    }
    self.folder = folder
    self.source = source
    self.progress = progress
  }

  /// - Parameter approve: gets what would be lost, before the first change. What it throws ends the restore.
  package func run(
    approve: @Sendable ([Loss]) throws -> Void = { if let refusal = $0.refusal { throw CommandError(refusal) } }
  ) async throws -> RecoveryReport {
    let topology = try Topology.load(source, for: folder).mirrored(mirror).emulating(flags)
      .confined(to: folder)
    try topology.checkServicePrograms()
    let plan = try await RestorePlan(self, topology)
    try approve(plan.losses)
    await flushPostgres(plan)
    if plan.isNew {
      if plan.keepsRunning { try await stopRegions(plan.scope) } else { try await stopCluster(plan.scope) }
    }
    // The stop comes first. Otherwise it would put the discarded tables into an archive that is just taken over.
    try await BackgroundThread.run { try plan.owners.take(keepsID: !plan.isNew) }
    let stores = try await begin(plan)
    let up = ClusterUp(folder, topology, progress: progress)
    let missing = MissingTables(topology, in: folder)
    let wasHeldUp = !missing.names.isEmpty
    var report = try await HTTPClient.during { try await fill(plan, up, missing, $0) }
    report.add(stores, expectsUsers: plan.recovery.wasBackedUp && plan.scope.isWhole)
    if !missing.names.isEmpty {
      report.lack(missing.names, advice: missing.advice, catalogue: plan.topology.documents?.table)
    }
    report.stores += plan.triggers.outcomes(hasNewTables: report.hasNewTables, restoredTimeMs: report.streamStartMs)
    report.isTrial = folder.isTrial
    report.endpoint = try ClusterDescription.load(folder)?.regions.first?.endpoint
    // A table of the topology that failed must not be made anew: its empty archive would be the newest.
    if report.tableFailure == nil { try await finish(plan, up, wasHeldUp: wasHeldUp, &report) }
    return report
  }

  /// The log up to `--time` may still wait in the running server. If this fails, the report shows where the log ends.
  private func flushPostgres(_ plan: RestorePlan) async {
    guard plan.postgres.goesBack, folder.isLocked() else { return }
    do { try await BackgroundThread.run { try PostgresBackup(folder).flush(patienceSeconds: 60) } } catch {
      progress("warning: \(error)")
    }
  }

  /// A full disk must not hold up a restore. It then takes no half-restored tables either.
  private func note(_ step: UnfinishedRestore.Step, of plan: RestorePlan) async {
    let restore = UnfinishedRestore(
      step: step, timeMs: plan.recovery.time?.milliseconds, hasPostgres: plan.renewsPostgres)
    do { try await BackgroundThread.run { try restore.note(for: plan.archivedNames, plan.topology, in: folder) } } catch
    {
      progress("warning: the archive cannot remember this restore: \(error)")
    }
  }

  /// Restores the stores that are files, and starts the processes on them.
  private func begin(_ plan: RestorePlan) async throws -> [StoreOutcome] {
    var stores: [StoreOutcome] = []
    if plan.isNew {
      await note(.emptying, of: plan)
      stores = try await renewFolder(plan)
    } else if plan.postgres.isNeeded {
      await note(.filling, of: plan)
    }
    if let outcome = try await PostgresRecovery(folder, progress: progress).run(plan.postgres) {
      stores.append(outcome)
    }
    if !plan.keepsRunning {
      try plan.admission.applyWaivers()
      try start(plan.topology, isNew: plan.isNew && plan.scope.isWhole)
    } else if plan.isNew {
      try restart(plan.scope)
    }
    return stores
  }

  /// Restores tables and users.
  private func fill(_ plan: RestorePlan, _ up: ClusterUp, _ missing: MissingTables, _ http: HTTPClient) async throws
    -> RecoveryReport
  {
    let awaited =
      plan.isNew && plan.keepsRunning ? try processes(of: plan.names).filter(\.role.hasLinks).map(\.name) : nil
    if plan.isNew, plan.hasServices { try missing.note(plan.topology.neededTables) }
    try await Readiness(folder: folder, http: http).wait(for: awaited)
    let clients = try clients(http).filter { plan.names.contains($0.client.region) }
    if plan.isNew {
      if plan.scope.isWhole { _ = try await up.enrol() } else { try await awaitUsers(clients) }
      // Restored tables must get no sample data, also if this command is interrupted.
      try up.tell(.loaded)
      await note(.filling, of: plan)
      if staysUp { try up.tell(.completed) }
    }
    let report = try await plan.recovery.run(clients)
    if plan.hasServices {
      let present = try await clients[0].tables()
      try missing.note(plan.topology.neededTables.filter { !present.contains($0) })
    }
    return report
  }

  /// Starts what follows the tables, and compares the stores.
  private func finish(_ plan: RestorePlan, _ up: ClusterUp, wasHeldUp: Bool, _ report: inout RecoveryReport)
    async throws
  {
    // If this fails, so does the erasure below, which says why.
    try? await closeErasedCharts()
    let database = report.stores.first { $0.store == "postgres" }
    // A mirror that has survived may hold the lost last seconds, so only a person may rebind it.
    let isEmptied = plan.isNew && plan.hasServices && database.map { $0.status != .kept } == true
    if plan.renewsPostgres || isEmptied {
      let mirror = MirrorRestore(folder: folder, topology: plan.topology, progress: progress)
      if let outcome = await mirror.run(report: report) { report.stores.append(outcome) }
    }
    if wasHeldUp || !plan.keepsRunning || plan.isNew && plan.hasServices {
      report.warning = await complete(up)
    } else if !plan.isNew {
      report.warning = try unboundSink(up).map(Self.rebindWarning)
    }
    let erasures = await repeatErasures()
    report.stores += erasures.map { [$0] } ?? []
    if erasures?.status != .failed {
      try await BackgroundThread.run { try UnfinishedRestore.end(for: plan.names, plan.topology, in: folder) }
    }
    if plan.postgres.isNeeded { await PostgresRecovery(folder, progress: progress).awaitBackup() }
    await report.addCheck(of: folder)
    try addAddresses(of: plan.topology, to: &report)
  }

  private func addAddresses(of topology: Topology, to report: inout RecoveryReport) throws {
    guard let description = try ClusterDescription.load(folder) else { return }
    let started = UpReport(description, topology, isAlreadyUp: false)
    let headlines = started.headlines(command: "gantry", dataFlag: folder.dataFlag)
    report.addresses = headlines.split(separator: "\n").map { String($0) }
    if let mirror = started.mirror { report.addresses.append("PostgreSQL:  psql \(ShellWord.quoted(mirror.url))") }
    for problem in ServiceTrouble(of: folder).ports { report.warn("NOT HEALTHY: \(problem)") }
  }

  /// It reads the archive anew, because the stop may have added to it.
  private func renewFolder(_ plan: RestorePlan) async throws -> [StoreOutcome] {
    let topology = plan.topology
    let scope = plan.scope
    if scope.isWhole { try folder.emptyTrialArchive(of: topology) }
    let restore = try await BackgroundThread.run {
      try FolderRestore(folder, topology, regions: plan.names, timeMs: plan.recovery.time?.milliseconds)
    }
    try discard(scope)
    let shapes = try restore.writeState(claimsPorts: !folder.isTrial && publicPort != 0)
    if scope.isWhole { try EmptyStart(topology, in: folder).begin() }
    if topology.audits { progress("restoring the audit trail") }
    return try await shapes + BackgroundThread.run { try restore.writeFiles() }
  }

  /// Does the rest of a start, and returns what is left for the operator.
  ///
  /// A sink refuses a table with a new id. Its mirror may have the lost last seconds, so only a person may rebind it.
  private func complete(_ up: ClusterUp) async -> String? {
    do throws(CommandError) {
      // They end if they meet their table before it has its stream.
      for process in try ClusterDescription.ofRunning(folder).processes
      where process.role.isClient && process.state(in: folder) == .down {
        _ = try ControlClient.ask(ControlRequest(.start, process.name), folder)
      }
      return try await up.complete(staysUp: staysUp).states.first.map { Self.rebindWarning($0.name) }
    } catch {
      let lines: [Substring] = error.message.split(separator: "\n")
      return "The tables are restored, but: " + (lines.prefix(1) + lines.dropFirst().suffix(1)).joined(separator: "\n")
    }
  }

  /// A sink that an earlier run left down. The commands that rebind it are printed again.
  private func unboundSink(_ up: ClusterUp) throws(CommandError) -> String? {
    let description: ClusterDescription = try ClusterDescription.ofRunning(folder)
    for sink: DescribedProcess in description.processes where sink.role == .sink && sink.state(in: folder) == .down {
      guard let advice: String = up.rebindAdvice(for: sink, in: description) else { continue }
      progress(advice)
      return sink.name
    }
    return nil
  }

  private static func rebindWarning(_ sink: String) -> String {
    "The tables are restored, but \(sink) stays down until you run gantry sink rebind."
  }

  func clients(_ http: HTTPClient) throws -> [BackupClient] {
    try ClusterDescription.ofRunning(folder).regions.map {
      BackupClient(try UsersClient(of: folder, region: $0.name), http: http, progress: progress)
    }
  }

  private func processes(of regions: [String]) throws(CommandError) -> [DescribedProcess] {
    try ClusterDescription.ofRunning(folder).regions.filter { regions.contains($0.name) }.flatMap(\.processes)
  }

  private func stopRegions(_ scope: RestoreScope) async throws(CommandError) {
    _ = await FinalArchiving(folder, progress: progress).run(only: scope.renewed.filter { !$0.isLost }.map(\.name))
    try ClusterDown(folder).stop(try processes(of: scope.renewed.map(\.name)).filter { !$0.role.isOfPostgres })
  }

  /// Founds some regions anew while the others serve. They keep their cluster id, by which the others know them.
  private func restart(_ scope: RestoreScope) throws(CommandError) {
    let processes = try processes(of: scope.renewed.map(\.name))
    progress("starting \(scope.renewed.map(\.name).joined(separator: ", ")) with empty nodes")
    let voters = try ClusterDescription.ofRunning(folder).quorum?.nodes.filter { node in
      scope.renewed.contains { $0.name == node.zone } && node.state(in: folder) == .down
    }
    for process in processes + (voters ?? []) where process.role.hasLinks {
      try ControlClient.start(process.name, folder)
    }
  }

  /// A living region sends its users. An enrolment before that would replace their policies there too.
  private func awaitUsers(_ regions: [BackupClient]) async throws {
    let deadline = ContinuousClock.now + .milliseconds(Readiness.timeoutMs)
    for region in regions {
      while (try? await region.tables()) == nil, ContinuousClock.now < deadline {
        try await TaskTimer.sleep(for: .milliseconds(200))
      }
    }
  }

  private func stopCluster(_ scope: RestoreScope) async throws {
    if scope.renewed.contains(where: { !$0.isLost }) { _ = await FinalArchiving(folder, progress: progress).run() }
    try ClusterDown(folder).stop()
  }

  private func start(_ topology: Topology, isNew: Bool) throws {
    progress("starting \(isNew ? "a new" : "the") cluster from \(source)")
    let outcome: DetachedSupervisor.Outcome = try DetachedSupervisor.start(
      folder, topology: source, publicPort: publicPort ?? formerPort(topology), mirror: mirror,
      flags: flags, isWatched: !staysUp)
    guard case .started = outcome else {
      throw CommandError("another command has started the cluster in \(folder.path)")
    }
  }

  /// What `--port` has to be for the first coordinator to listen where it did.
  private func formerPort(_ topology: Topology) -> Int? {
    guard let first: Topology.Coordinator = topology.regions.first?.coordinators.first,
      let port: Int = (try? ClusterState.load(folder))?.ports(of: first.name)?.listen, port != first.port, port != 0
    else { return nil }
    return Ports.range.contains(port) ? 0 : port
  }

  private func discard(_ scope: RestoreScope) throws(CommandError) {
    // A node may have written files since the scope was worked out.
    for node in scope.renewed.flatMap(\.nodes) + scope.quorumNodes where folder.hasData(node) {
      progress("the data of \(node) is kept in \(try folder.discardData(of: node, atMs: BackupTime.now.milliseconds))")
    }
  }
}
