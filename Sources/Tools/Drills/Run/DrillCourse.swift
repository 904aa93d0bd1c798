internal import Client
internal import Environment
internal import Glibc
internal import History
internal import Load
internal import Settings
internal import Supervisor

/// What a drill does once there is something to drill: tables, then load, ledger and faults at the same time, then a look at
/// what is left.
struct DrillCourse: Sendable {
  /// So long at least: how much too late a cluster is whole is worth knowing.
  private static let convergenceSecondsMin = 60.0
  private static let wholeTimeout = Duration.seconds(20)

  private let drill: Drill
  /// Nil where there is only an API.
  private let cluster: DrilledCluster?
  private let faults = FaultLog()
  private let notes: @Sendable (String) -> Void

  init(_ drill: Drill, _ cluster: DrilledCluster?, _ notes: @escaping @Sendable (String) -> Void) {
    self.drill = drill
    self.cluster = cluster
    self.notes = notes
  }

  /// On the drill's cluster.
  func run() async throws -> DrillReport {
    guard let cluster else { fatalError("Without a cluster a drill is told its endpoints.") }
    try checkFaults(of: cluster)
    let view = try await wholeView(of: cluster)
    let others = drill.needsRegions ? view.regions.dropFirst() : []
    let ends = others.flatMap { region in view.endpoints(of: region).map { Ledger.End(endpoint: $0, region: region) } }
    return try await run(view.endpoints, view.region, besides: ends)
  }

  /// What is broken already would be taken for the drill's work, and ended with it.
  private func checkFaults(of cluster: DrilledCluster) throws {
    let faults = try cluster.look().cluster.faultText
    guard faults.isEmpty else {
      throw DrillError(
        "the cluster is broken before the drill begins: \(faults). Repair it first (gantry cluster heal, clock, disk, "
          + "resume-replication)")
    }
  }

  /// A new cluster's sink is ready some seconds after its nodes.
  private func wholeView(of cluster: DrilledCluster) async throws -> ClusterView {
    let deadline = ContinuousClock.now + Self.wholeTimeout
    while true {
      let view = try await cluster.view()
      guard let obstacle = view.obstacles.first else { return view }
      guard ContinuousClock.now < deadline else {
        throw DrillError("the cluster is not healthy before the drill begins: \(obstacle)")
      }
      try await Task.sleep(for: .milliseconds(50))
    }
  }

  /// - Parameter others: of other regions, whose tables the drill compares.
  func run(_ endpoints: [Endpoint], _ region: String, besides others: [Ledger.End] = []) async throws -> DrillReport {
    try await HTTPClient.during { http in
      let known = drill.load.endpoints == 0 ? endpoints : Array(endpoints.prefix(drill.load.endpoints))
      let ends = known.map { Ledger.End(endpoint: $0, region: region) } + others
      let tables = DrillTables(ends, http, notes)
      let outcome: Result<DrillReport, any Error>
      do {
        outcome = .success(try await run(try Self.plan(of: drill, known, region), ends, tables, http))
      } catch {
        outcome = .failure(error)
      }
      if cluster?.isOwn != true {
        await undoFaults()
        await tables.remove()
      }
      return try outcome.get()
    }
  }

  private func run(
    _ plan: WorkloadPlan, _ ends: [Ledger.End], _ tables: DrillTables, _ http: HTTPClient
  ) async throws -> DrillReport {
    let ledger = Ledger(ends, http: http)
    let names = plan.workload.tables.map(\.name)
    try await tables.note(names, isAlone: cluster != nil)
    try await plan.preparation(http: http).run(notes)
    try await ledger.makeTable(hasStream: drill.asks(.streamComplete))
    if ends.contains(where: { $0.region != ends[0].region }) { try await tables.replicate(names + [Ledger.table]) }
    if drill.scans { try await HeavyReaders.makeTable(by: tables.clients[0], notes) }
    let before = try await cluster?.view()
    let watch = ReplicationWatch(drill.asks(.replicatedMsMax) ? tables.clients : [])
    let upgrade: UpgradeWatch? = drill.asks(.transactionsAfterUpgrade) ? UpgradeWatch(cluster, before, ledger) : nil
    let watching = Task {
      async let trying: Void? = upgrade?.run()
      await watch.run()
      await trying
    }
    defer { cluster?.readers.stop() }
    var evidence: DrillEvidence
    do {
      evidence = try await observe(try LoadUnderFaults(plan), ledger)
    } catch {
      watching.cancel()
      await watching.value
      throw error
    }
    watch.stop()
    upgrade?.stop()
    // What has not arrived by now is not waited for either.
    if evidence.interruption != nil { watching.cancel() }
    await watching.value
    evidence.replication = watch.finding
    if let before {
      evidence.elections = try? await cluster?.view().elections(since: before)
      let idle = idleProcesses(before, known: ends, names).union(await idleNodes(before, evidence, names))
      evidence.use = LoadUse(
        idle: idle, coordinators: Set(before.coordinators),
        regions: Dictionary(before.processes.map { ($0.name, $0.region) }) { first, _ in first })
      evidence.isMirrorUsed = before.mirror.map { names.contains($0.table) && Self.writes(plan) } ?? false
    }
    evidence.scans = drill.scans ? cluster?.readers.finding : nil
    if evidence.interruption == nil {
      do {
        evidence.upgrade = await upgrade?.look()
        try await look(names, ledger, tables, &evidence)
      } catch {
        guard Task.isCancelled else { throw error }
        evidence.interruption = "interrupted after the load, before its results were looked at"
      }
    }
    evidence.ledgerWrites = ledger.acknowledged
    evidence.ledgerUnknown = ledger.unknown
    evidence.topology = cluster.flatMap { $0.isOwn ? drill.topology : $0.topology }
    return DrillReport(drill, evidence)
  }

  // MARK: Load and faults

  private func observe(_ load: LoadUnderFaults, _ ledger: Ledger) async throws -> DrillEvidence {
    let (beginnings, beginning) = AsyncStream<ContinuousClock.Instant>.makeStream()
    let measuring = Task {
      defer { beginning.finish() }
      return try await load.measure(begun: { beginning.yield(.now) }, second)
    }
    let before = try cluster?.look()
    let writing = Task { await ledger.write(run: "\(getpid())-\(UInt64.random(in: 0 ... .max))") }
    return try await withTaskCancellationHandler {
      var convergence: Convergence?
      var failure: (any Error)?
      var looking: Task<Void, Never>?
      do {
        // Faults have the load's own time. A load that cannot begin says why below.
        if let start = await beginnings.first(where: { _ in true }) {
          looking = Task { await lookBetween(since: start) }
          convergence = try await breakAndWait(since: start)
        }
      } catch {
        load.stop()
        ledger.stop()
        await undoFaults()
        failure = Task.isCancelled ? nil : error
      }
      let measured = await measuring.result
      looking?.cancel()
      await looking?.value
      ledger.stop()
      await writing.value
      if let failure { throw failure }
      let (report, history) = try measured.get()
      var surprises: [String] = []
      if let before, let sight = try cluster?.look() {
        faults.close(sight)
        surprises = faults.surprises(from: before, to: sight)
      }
      var evidence = DrillEvidence(load: report, history: history, faults: faults.faults, convergence: convergence)
      evidence.surprises = surprises
      evidence.transactions = load.transactions
      if Task.isCancelled {
        evidence.interruption =
          "interrupted after \(Decimals.fixed(report.elapsedMs / 1_000, 1)) of \(drill.load.duration.seconds) s"
      }
      return evidence
    } onCancel: {
      load.stop()
      ledger.stop()
    }
  }

  private static let lookInterval = Duration.milliseconds(250)

  /// Looks at the cluster again and again: somebody else may mend what a step has broken, or break what none has.
  private func lookBetween(since start: ContinuousClock.Instant) async {
    while let cluster, !Task.isCancelled {
      faults.watch(try? cluster.look(), at: Clocks.seconds(ContinuousClock.now - start))
      if faults.awaitsLackOfSpace, let view = try? await cluster.view() { faults.sawOutOfSpace(view.outOfSpace) }
      try? await Task.sleep(for: Self.lookInterval)
    }
  }

  /// The timeline, and how long the cluster takes to be whole after the last fault; nil without a cluster.
  private func breakAndWait(since start: ContinuousClock.Instant) async throws -> Convergence? {
    guard let cluster else { return nil }
    try await Timeline(
      steps: drill.timeline, cluster: cluster, faults: faults, isIdle: drill.isIdle, notes: notes
    ).run(from: start)
    return try await Convergence.wait(for: cluster, limit: convergenceLimit)
  }

  private var convergenceLimit: Duration {
    let bound = drill.expectations.first { $0.kind == .convergedWithinSeconds }?.bound ?? 0
    return .seconds(drill.isLoosened ? bound : max(bound, Self.convergenceSecondsMin))
  }

  private func second(_ second: SecondReport) {
    guard !second.isWarmUp else { return }
    let values = second.total
    notes(
      "\(Clocks.shown(second.atSeconds))  \(Decimals.padded("\(values.operations)", 5)) answers, "
        + "p99 \(Decimals.fixed(values.p99Ms, 1)) ms, max \(Decimals.fixed(values.maxMs, 1)) ms, "
        + "\(values.errors) errors" + (second.backlog.text.map { "; \($0)" } ?? ""))
  }

  /// Ends what the drill has broken and not made whole itself; of a cluster that goes with the drill nothing.
  private func undoFaults() async {
    guard let cluster, !cluster.isOwn else { return }
    await faults.undo(by: FaultHand(cluster: cluster), notes)
  }

  /// The processes that the load has nothing to do with: what strikes them alone is felt by nobody.
  ///
  /// - Parameters:
  ///   - ends: that clients know.
  ///   - tables: of the load.
  private func idleProcesses(_ view: ClusterView, known ends: [Ledger.End], _ tables: [String]) -> Set<String> {
    let known = Set(ends.map(\.endpoint.authority))
    let regions = Set(ends.map(\.region))
    let isMirrored = view.mirror.map { tables.contains($0.table) } ?? false
    let idle = view.processes.filter { process in
      switch process.kind {
      case .node: view.regions.count > 1 && !regions.contains(process.region)
      case .coordinator: !known.contains(process.address)
      case .other: !isMirrored
      }
    }
    return Set(idle.map(\.name))
  }

  /// So few keys may all lie on other nodes.
  private static let fewKeysMax = 64

  /// Nodes of the first region that hold nothing of what the load asked for, as far as its history tells.
  private func idleNodes(_ view: ClusterView, _ evidence: DrillEvidence, _ tables: [String]) async -> Set<String> {
    let nodes = Set(view.processes.filter { $0.kind == .node && $0.region == view.region }.map(\.name))
    let accounts: [String] = evidence.transactions.flatMap(\.record.writes).map(\.key)
    let keys = Set(evidence.history.flatMap(\.keys) + accounts).sorted()
    guard let cluster, let table = tables.first, !keys.isEmpty, keys.count <= Self.fewKeysMax else { return [] }
    // Keys are located after the load. That says nothing about the time before a node came or went.
    guard let after = try? await cluster.view(), after.nodes == view.nodes else { return [] }
    var idle = nodes
    for key in keys where !idle.isEmpty {
      guard let place = try? await StatusReader(cluster.folder).locate(key, in: table) else { return [] }
      idle.subtract(place.nodes)
    }
    return idle
  }

  private static let reads = ["GetItem", "BatchGetItem", "Query", "Scan", "TransactGetItems"]

  /// Whether a load's first operations, which stand for all, write anything.
  private static func writes(_ plan: WorkloadPlan) -> Bool {
    var source = plan.workload.source(seed: plan.seed, thread: 0, threads: 1)
    return (0..<1_000).contains { _ in !reads.contains(source.next().call.method) }
  }

  // MARK: Afterwards

  private func look(
    _ names: [String], _ ledger: Ledger, _ tables: DrillTables, _ evidence: inout DrillEvidence
  ) async throws {
    if drill.asks(.regionsEqual), tables.clients.count > 1 {
      notes("comparing the regions")
      evidence.regions = await RegionsFinding.look(
        at: names + [Ledger.table], tables.clients, limit: convergenceLimit)
    }
    if drill.asks(.lostAcknowledgedWrites) {
      notes("looking for \(ledger.acknowledged) acknowledged writes")
      let finding = await ledger.look()
      (evidence.lost, evidence.unread) = (finding.missing, finding.unread)
    }
    if drill.asks(.streamComplete) {
      notes("reading the stream of \(Ledger.table)")
      evidence.stream = await StreamFinding.look(at: ledger, tables.clients[0])
    }
    if drill.asks(.sinkEqual), let mirror = try await cluster?.view().mirror {
      notes("comparing \(mirror.table) with its mirror")
      evidence.mirror = await MirrorFinding.look(at: mirror, tables.clients[0], limit: convergenceLimit)
    }
    if let lacking = cluster?.standby.lacking {
      notes("the standby lacked \(lacking) changes of the mirror when it was promoted, all of them confirmed")
    }
    try Task.checkCancellation()
  }

  // MARK: The plan

  private static func plan(of drill: Drill, _ endpoints: [Endpoint], _ region: String) throws -> WorkloadPlan {
    let workload = try Workload.load(drill.load.workload, overrides: drill.load.overrides)
    var settings = LoadSettings(pace: .open([.steady(drill.load.rate, drill.load.duration)]))
    settings.clients = drill.load.clients
    settings.clientsMax = max(drill.load.clients, drill.load.clientsMax)
    settings.answerWithin = drill.answerWithin
    settings.keepsHistory = try keepsHistory(drill, workload)
    // As SDKs do it: what a client sees after these is what its user sees.
    // The repeats of a transaction have to outlast the recovery of its first attempt.
    settings.retries = workload.isTransactional ? 9 : 3
    let plan = WorkloadPlan(workload, HTTPWireSettings(endpoints: endpoints, region: region), settings)
    try plan.check()
    return plan
  }

  /// Throws if an expectation needs the other kind of history.
  private static func keepsHistory(_ drill: Drill, _ workload: Workload) throws -> Bool {
    let registers: [Expectation.Kind] = [.linearizable, .unavailableMsMax]
    let transfers: [Expectation.Kind] = [.serializable, .lockedMsMax]
    if let unfit: Expectation.Kind = (workload.isTransactional ? registers : transfers).first(where: drill.asks) {
      throw DrillError("'\(unfit.rawValue)' needs the workload \(workload.isTransactional ? "registers" : "transfer")")
    }
    return (registers + transfers).contains(where: drill.asks)
  }

  /// Throws where the drill's load is none that can be run.
  static func checkLoad(of drill: Drill) throws {
    do {
      _ = try plan(of: drill, [Endpoint("http://127.0.0.1:1")!], "us-east-1")
    } catch {
      throw SettingsError(file: drill.source, "'load' cannot be run: \(error)")
    }
  }
}
