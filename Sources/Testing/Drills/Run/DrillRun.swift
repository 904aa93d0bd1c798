internal import Admin
public import Client
internal import Load
public import Losses
internal import OS
internal import Synchronization
internal import Topology

/// One run of a drill: a cluster, a load or a command, faults at their times, then the verdict.
public struct DrillRun: Sendable {
  public enum ClusterChoice: Sendable {
    /// A cluster of its own, removed afterwards unless it is kept.
    case own(keeps: Bool)
    /// The cluster that is up in a folder. Faults that have not ended with the drill are undone.
    case folder(String)
    /// Any DynamoDB API: load and ledger without the timeline, and without what only a cluster can show.
    case endpoints([Endpoint], region: String)
  }

  private struct State {
    var task: Task<any DrillOutcome, any Error>?
    var isInterrupted = false
  }

  private final class Handle: Sendable {
    let state = Mutex(State())
  }

  private let drill: Drill
  private let place: ClusterChoice
  private let notes: @Sendable (String) -> Void
  private let handle = Handle()

  /// - Parameter notes: lines for people while it runs; called on any thread.
  public init(_ drill: Drill, at place: ClusterChoice, notes: @escaping @Sendable (String) -> Void) {
    self.drill = drill
    self.place = place
    self.notes = notes
  }

  /// Finds what cannot be carried out, before anything is started: workloads, topologies and targets that there are not.
  public func check() async throws {
    try drill.checkCommand()
    var judged: Drill = drill
    if drill.hasCommand {
      judged.expectations.removeAll(where: drill.loadExpectations.contains)
    } else {
      try DrillCourse.checkLoad(of: drill)
    }
    if drill.hosts == nil { _ = try earlierRelease() }
    try checkDisaster()
    switch place {
    case .own:
      let topology: Topology = try Topology.load(drill.topology).adding(drill.application.tables)
      try DrillTargets(topology).check(judged)
      try drill.checkHosts(topology)
    case .folder(let path):
      let cluster = try await DrilledCluster.existing(path)
      let view = try await cluster.view()
      if let traffic = judged.traffic.first(where: { $0.needsOwnCluster }) {
        throw DrillError(
          "the \(traffic.name) of \(drill.source) would leave made-up data behind. \(DrillLosses.advice)")
      }
      var targets = DrillTargets(view, in: path)
      targets.balancesLeaders = view.nodes.contains { cluster.folder.balancesLeaders($0) }
      try targets.check(judged)
    case .endpoints: break
    }
  }

  /// What the drills would destroy. Changes nothing.
  public static func losses(of drills: [Drill], at place: ClusterChoice) async throws -> [Loss] {
    var losses: [Loss] = []
    switch place {
    case .own: break
    case .endpoints(let endpoints, let region):
      for drill in drills {
        losses += try await DrillLosses(drill: drill).ofLoad(at: endpoints, region)?.choice.losses ?? []
      }
    case .folder(let path):
      let cluster = try await DrilledCluster.existing(path)
      // A second drill would take the faults of the first for a broken cluster.
      try lock(cluster, in: path).release()
      let (view, files) = try await (cluster.healthyView(), NodeFiles(of: cluster.folder))
      for drill in drills {
        let planned = DrillLosses(drill: drill)
        let load = try await planned.ofLoad(at: view.endpoints, view.region, besides: drill.otherEnds(in: view))
        losses += load?.choice.losses ?? []
        losses += try planned.ofMessages(view, in: cluster) + planned.ofFaults(view, files, in: cluster.folder)
      }
    }
    return losses
  }

  private static func lock(_ cluster: DrilledCluster, in path: String) throws -> DrillLock {
    guard let lock = try cluster.folder.lockForDrill() else {
      throw DrillError("another drill runs on the cluster in \(path): wait for its end, or drill a cluster of its own")
    }
    return lock
  }

  private func checkDisaster() throws {
    guard let disaster = drill.disaster else { return }
    if drill.hasCommand {
      throw DrillError("\(drill.source) has the fault \(disaster.name), which takes no command")
    }
    if disaster is any ClusterLoss.Type, case .folder = place {
      throw DrillError(
        "\(drill.source) wipes every node, so it runs only on a cluster of its own; run it without --data")
    }
  }

  /// Nil unless the drill is an upgrade.
  private func earlierRelease() throws -> EarlierRelease? {
    guard drill.isUpgrade else { return nil }
    guard case .own = place else {
      throw DrillError("\(drill.source) upgrades a cluster of its own; run it without --data and --endpoint")
    }
    guard let path: String = drill.earlierRelease else {
      throw DrillError(
        "\(drill.source) starts its cluster with an earlier release; name that release's gantry binary with "
          + "--earlier-release FILE")
    }
    return try EarlierRelease(path)
  }

  /// - Throws: where the drill could not be carried out, so that nothing is known.
  package func run() async throws -> any DrillOutcome {
    let task = Task { try await runHere() }
    let isInterrupted = handle.state.withLock { state in
      state.task = task
      return state.isInterrupted
    }
    if isInterrupted { task.cancel() }
    return try await task.value
  }

  /// Ends the drill early, from any thread. What it has broken is whole again, and a cluster of its own gone, when
  /// ``run()`` returns: with a report of how far it came, or by throwing where there was nothing to report yet.
  public func interrupt() {
    handle.state.withLock { state in
      state.isInterrupted = true
      return state.task
    }?.cancel()
  }

  private func runHere() async throws -> any DrillOutcome {
    do {
      try await check()
      return try await runThere()
    } catch {
      if Task.isCancelled { throw DrillError.interrupted }
      throw error
    }
  }

  private func run(on cluster: DrilledCluster) async throws -> any DrillOutcome {
    if let page: String = cluster.folder.page { notes("watch it on the operator's page: \(page)") }
    if drill.hasCommand { return try await ApplicationCourse.run(drill, on: cluster, notes) }
    return try await DrillCourse(drill, cluster, notes).run()
  }

  private func runThere() async throws -> any DrillOutcome {
    switch place {
    case .own(let keeps):
      let flags = EmulationFlags(
        separatesAccessKeys: drill.application.separatesAccessKeys, isLikeAmazon: drill.isLikeAmazon)
      let cluster = try await DrilledCluster.start(
        drill.topology, tables: drill.application.tables, flags: flags, earlier: try earlierRelease(),
        hosts: drill.hosts, staysUp: keeps, notes)
      let outcome: Result<any DrillOutcome, any Error>
      do { outcome = .success(try await run(on: cluster)) } catch { outcome = .failure(error) }
      if keeps {
        notes("the cluster is kept:\(cluster.folder.dataFlag)")
      } else {
        cluster.remove(notes)
      }
      return try outcome.get()
    case .folder(let path):
      let cluster = try await DrilledCluster.existing(path)
      let lock = try Self.lock(cluster, in: path)
      defer { lock.release() }
      return try await run(on: cluster)
    case .endpoints(let endpoints, let region): return try await DrillCourse(drill, nil, notes).run(endpoints, region)
    }
  }
}

extension Drill {
  func asks(_ kind: Expectation.Kind) -> Bool { expectations.contains { $0.kind == kind } }

  /// The endpoints beyond the first region that the drill uses.
  func otherEnds(in view: ClusterView) -> [Ledger.End] {
    let others = needsRegions ? view.regions.dropFirst() : []
    return others.flatMap { region in view.endpoints(of: region).map { Ledger.End(endpoint: $0, region: region) } }
  }
}
