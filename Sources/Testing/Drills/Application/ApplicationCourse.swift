internal import Admin
internal import CallAnalysis
internal import Client
internal import Items
internal import OS
internal import Topology

/// A drill around a user's command: `before`, then the command under faults, then `afterwards`.
struct ApplicationCourse: Sendable {
  let drill: Drill
  let cluster: DrilledCluster
  let http: HTTPClient
  /// The command's endpoint, which records its calls.
  let endpoint: ApplicationEndpoint
  let instances: [CommandInstance]
  /// For `before`, probes and `afterwards`. They have another endpoint: their calls are not the application's.
  let sideVariables: [String: String]
  let notes: @Sendable (String) -> Void
  let faults: FaultLog = FaultLog()

  static func run(_ drill: Drill, on cluster: DrilledCluster, _ notes: @escaping @Sendable (String) -> Void)
    async throws -> ApplicationDrillReport
  {
    let view: ClusterView = try await cluster.healthyView()
    var environment: CommandEnvironment = environment(cluster, view)
    environment.inherited["GANTRY_INSTANCES"] = "\(drill.application.instances)"
    if !environment.withheld.isEmpty {
      notes("these variables are replaced or removed for the command: \(environment.withheld.joined(separator: ", "))")
    }
    let endpoint: ApplicationEndpoint = try await .start(
      over: coordinators(in: view), port: drill.application.port, instances: drill.application.instances,
      showsKeys: drill.application.showsKeys,
      explainsTail: true, isPrivate: !cluster.isOwn)
    let side: ApplicationEndpoint = try await .start(
      over: coordinators(in: view), observes: false, isPrivate: !cluster.isOwn)
    let course: ApplicationCourse = ApplicationCourse(
      drill: drill, cluster: cluster, http: HTTPClient(authorities: nil), endpoint: endpoint,
      instances: CommandInstance.all(of: drill, on: cluster, endpoint.urls.map { environment.variables(endpoint: $0) }),
      sideVariables: environment.variables(endpoint: side.url), notes: notes)
    let outcome: Result<ApplicationEvidence, any Error>
    do { outcome = .success(try await course.run(view)) } catch { outcome = .failure(error) }
    let origin: ContinuousClock.Instant = (try? outcome.get().origin) ?? .now
    // Read here, because the task below is never cancelled.
    let repairs: Bool = cluster.needsRepair
    let calls: ApplicationReport = try await OnCancel.finish {
      await course.tidy(view, repairs: repairs)
      _ = await side.stop(origin: origin)
      return await endpoint.stop(origin: origin)
    }
    return ApplicationDrillReport(drill, try outcome.get(), calls)
  }

  private static func coordinators(in view: ClusterView) -> [ProxiedCoordinator] {
    view.processes.compactMap { (process: ClusterView.Process) -> ProxiedCoordinator? in
      guard process.kind == .coordinator, let endpoint: Endpoint = process.api else { return nil }
      let nodes: [ClusterView.Process] = view.processes.filter { $0.kind == .node && $0.region == process.region }
      return ProxiedCoordinator(
        name: process.name, region: process.region, endpoint: endpoint,
        nodeAdmins: nodes.compactMap(\.admin))
    }
  }

  static func environment(_ cluster: DrilledCluster, _ view: ClusterView) -> CommandEnvironment {
    var inherited: [String: String] = Program.ownVariables
    inherited["GANTRY_DATA"] = cluster.folder.path
    inherited["GANTRY_ADMIN_URL"] = view.processes.first { $0.kind == .coordinator }?.admin?.description
    inherited["GANTRY_DRILL_RUN"] = "0"
    return CommandEnvironment(
      inherited: inherited, regions: view.regions, key: view.endpoints.first?.storedKey,
      documents: view.endpoint(ofService: "documents")?.description)
  }

  private func run(_ view: ClusterView) async throws -> ApplicationEvidence {
    if drill.scans { try await HeavyReaders.makeTable(by: client(view), notes) }
    if drill.floods { try await FloodClients.makeTable(by: client(view)) }
    if let end: CommandEnd = await run(drill.application.before, as: "before")?.end, !end.isSuccess {
      throw DrillError("the command 'before' \(end.text), so the drill did not begin")
    }
    var evidence: ApplicationEvidence = try await CommandUnderFaults(self).run()
    evidence.topology = cluster.isOwn ? drill.topology : cluster.topology
    if !Task.isCancelled, drill.application.afterwards != nil {
      await faults.repair(cluster, notes)
      let check = await run(drill.application.afterwards, as: "afterwards")
      evidence.afterwards = check?.end
      if let check, !check.end.isSuccess { evidence.afterwardsOutput = check.output }
    }
    evidence.isInterrupted = Task.isCancelled
    return evidence
  }

  private func run(_ line: String?, as name: String) async -> (end: CommandEnd, output: String)? {
    guard let line else { return nil }
    notes("running '\(name)'")
    // A line with a fixed endpoint calls the command's port.
    return await endpoint.unobserved {
      await CommandOutput.run(
        .shell(line, sideVariables), timeout: drill.application.commandTimeout, keeps: drill.application.keepsOutput)
    }
  }

  private func tidy(_ view: ClusterView, repairs: Bool) async {
    cluster.readers.stop()
    cluster.flood.stop()
    if repairs { await faults.repair(cluster, notes) }
    if !cluster.isOwn, drill.scans { try? await client(view).deleteTable(HeavyReaders.table) }
    if !cluster.isOwn, drill.floods { try? await client(view).deleteTable(FloodClients.table) }
    await http.shutDown()
  }

  private func client(_ view: ClusterView) -> DynamoClient {
    DynamoClient(endpoints: view.endpoints, region: view.region, http: http)
  }
}
