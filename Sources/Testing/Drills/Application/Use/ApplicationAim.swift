internal import Admin
internal import CallAnalysis
internal import Client
internal import Environment
internal import OS

/// Makes faults meet the application: they begin while it calls, and strike what it calls.
struct ApplicationAim: Sendable {
  static let lookInterval: Duration = .milliseconds(10)
  private static let leewayMax: Span = .seconds(15)
  private static let tablesMax: Int = 16

  let endpoint: ApplicationEndpoint
  let cluster: DrilledCluster
  let http: HTTPClient

  /// How far a step may move, with its length unchanged: three quarters of the way to the next start or end of another step.
  static func leeway(of place: Int, in steps: [DrillStep]) -> Span {
    let others: [Span] = steps.indices.filter { $0 != place }.flatMap { [steps[$0].at, steps[$0].end] }
    var leeway: Span = leewayMax
    for own in [steps[place].at, steps[place].end] {
      for other in others where other >= own {
        leeway = min(leeway, Span(nanoseconds: (other.nanoseconds - own.nanoseconds) / 4 * 3))
      }
    }
    return leeway
  }

  /// A short test suite spends most of its time starting, and a failover would pass unnoticed.
  /// A third of the leeway is left for choosing the target.
  func awaitCall(within leeway: Span) async throws {
    let deadline: ContinuousClock.Instant = .now + .nanoseconds(leeway.nanoseconds / 3 * 2)
    let calls: Int = await endpoint.dataCalls
    while ContinuousClock.now < deadline, await endpoint.dataCalls == calls {
      try await TaskTimer.sleep(for: Self.lookInterval)
    }
  }

  /// Waits until a fault's planned end. A short fault can fall between two runs of the command. So if no call was under
  /// way, the fault's `length` counts anew from the next call, but not beyond `latest`.
  func hold(until end: ContinuousClock.Instant, length: Span, latest: ContinuousClock.Instant) async throws {
    let earlier: Int = await endpoint.callCounts.ended
    try await TaskTimer.sleep(until: end)
    guard await endpoint.callCounts.begun == earlier else { return }
    while ContinuousClock.now < latest, await endpoint.callCounts.begun == earlier {
      try await TaskTimer.sleep(for: Self.lookInterval)
    }
    try await TaskTimer.sleep(until: min(latest, .now + .nanoseconds(length.nanoseconds)))
  }

  /// `leader` is the node that led most of the recent calls. Calls move to a coordinator that is about to be struck.
  func choose(_ fault: any DrillFault) async throws -> (action: any DrillFault, routes: CallRoutes) {
    let calls: [CallSighting] = await endpoint.recentSightings()
    async let shards: [ShardSeat] = ShardSeat.all(in: cluster.folder)
    var view: ClusterView = try await cluster.view()
    var routes: CallRoutes = CallRoutes(shards: try await shards)
    routes.replicas = await replicas(of: calls, view)
    routes.mirroredTable = view.mirror?.table
    routes.mirrorProcesses = view.processes.filter { $0.kind == .other }.map(\.name)
    if let region = CallRoutes.activeRegion(of: calls), region != view.region {
      view.region = region
      view.leaders = routes.shards.filter { $0.region == region }.compactMap(\.leader)
    }
    let used: [String] = routes.leaders(of: calls)
    if !used.isEmpty { view.leaders = used }
    let targets: [DrillTarget] = fault.targets.map(\.1).filter { $0 != .others }
    if targets.contains(.leader) { routes.aimedLeader = try DrillTarget.leader.names(in: view).first }
    let action = try fault.resolved(in: view)
    let named: [String] = try targets.flatMap { try $0.names(in: view) }
    if !action.isRepair, let coordinator: String = named.first(where: view.coordinators.contains) {
      endpoint.prefer(coordinator)
    }
    return (action, routes)
  }

  private func replicas(of calls: [CallSighting], _ view: ClusterView) async -> [String: [String]] {
    guard view.regions.count > 1, let home: String = calls.last(where: { $0.kind == .write })?.region,
      view.regions.contains(home)
    else { return [:] }
    let client: DynamoClient = DynamoClient(
      endpoints: view.endpoints(of: home), region: home, http: http, retries: .none, timeoutMs: 500,
      skipsErrorRules: true)
    var found: [String: [String]] = [:]
    for table in Set(calls.compactMap(\.table)).sorted().prefix(Self.tablesMax) {
      for region in view.regions where region != home {
        if (try? await client.replicaStatus(table, in: region)) != nil { found[table, default: [home]].append(region) }
      }
    }
    return found
  }
}
