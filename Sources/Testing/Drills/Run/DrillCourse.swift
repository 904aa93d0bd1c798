internal import Admin
internal import Client
internal import Environment
internal import Glibc
internal import History
internal import Lifecycle
internal import Load
internal import Losses
internal import ReportKit
internal import Settings

/// What a drill does once there is something to drill: tables, then load, ledger and faults at the same time, then a look at
/// what is left.
struct DrillCourse: Sendable {
  private let drill: Drill
  /// Nil where there is only an API.
  private let cluster: DrilledCluster?
  private let faults = FaultLog()
  private let traffic = SideTrafficRun()
  private let notes: @Sendable (String) -> Void

  init(_ drill: Drill, _ cluster: DrilledCluster?, _ notes: @escaping @Sendable (String) -> Void) {
    self.drill = drill
    self.cluster = cluster
    self.notes = notes
  }

  private var readsStream: Bool { drill.asks(.streamComplete) || drill.asks(.streamOrdered) }

  /// On the drill's cluster.
  func run() async throws -> DrillReport {
    guard let cluster else { fatalError("Without a cluster a drill is told its endpoints.") }
    let view = try await cluster.healthyView()
    return try await run(view.endpoints, view.region, besides: drill.otherEnds(in: view))
  }

  /// - Parameter others: of other regions, whose tables the drill compares.
  func run(_ endpoints: [Endpoint], _ region: String, besides others: [Ledger.End] = []) async throws -> DrillReport {
    // A user may have made a table while earlier drills of this command ran.
    let load =
      cluster?.isOwn == true ? nil : try await DrillLosses(drill: drill).ofLoad(at: endpoints, region, besides: others)
    for loss in load?.choice.losses ?? [] {
      if let advice = loss.advice { throw DrillError("\(drill.source) would \(loss.text); \(advice)") }
    }
    if let notice = load?.choice.notice { notes(notice) }
    return try await HTTPClient.during { http in
      let known = drill.load.endpoints == 0 ? endpoints : Array(endpoints.prefix(drill.load.endpoints))
      let ends = known.map { Ledger.End(endpoint: $0, region: region) } + others
      let tables = DrillTables(ends, http, notes)
      let outcome: Result<DrillReport, any Error>
      do {
        var plan: WorkloadPlan = try Self.plan(of: drill, known, region, besides: others)
        plan.workload = load?.workload ?? plan.workload
        plan.regions = tables.clients.count
        plan.isStrong = drill.load.globalTables == .strong
        try plan.check()
        outcome = .success(try await run(plan, ends, tables, http))
      } catch {
        outcome = .failure(error)
      }
      if let cluster, cluster.needsRepair { await faults.repair(cluster, notes) }
      await traffic.awaitEnd()
      if cluster?.isOwn != true {
        await tables.remove()
        await traffic.remove()
        await Task { await cluster?.restore.removeTables() }.value
      }
      return try outcome.get()
    }
  }

  private func run(
    _ plan: WorkloadPlan, _ ends: [Ledger.End], _ tables: DrillTables, _ http: HTTPClient
  ) async throws -> DrillReport {
    let machine = cluster.map { MachineWatch($0) }
    defer { machine?.stop() }
    let ledger = Ledger(ends, http: http, hasCounters: drill.asks(.streamOrdered), rotates: !plan.isStrong)
    let names = plan.workload.tables.map(\.name)
    try await tables.note(names, isAlone: cluster != nil)
    try await plan.preparation(http: http).run(notes)
    try await ledger.makeTable(hasStream: readsStream)
    try await tables.replicate((plan.wire.usesAllRegions ? [] : names) + [Ledger.table], strongly: plan.isStrong)
    if drill.scans { try await HeavyReaders.makeTable(by: tables.clients[0], notes) }
    if drill.floods { try await FloodClients.makeTable(by: tables.clients[0]) }
    if drill.asks(.restoredEqual), let restore: RestoreDrill = cluster?.restore {
      try await restore.prepare(drill, others: names + [Ledger.table], tables.clients[0], notes)
      restore.history.start(by: ledger.readers)
    }
    defer { cluster?.restore.history.abandon() }
    let before = try await cluster?.view()
    defer { traffic.cancel() }
    if let before, let cluster {
      try await traffic.start(
        at: TrafficSite(
          drill: drill, view: before, restore: cluster.restore, client: tables.clients[0], http: http, notes: notes))
    }
    let watch = ReplicationWatch(drill.asks(.replicatedMsMax) ? tables.clients : [])
    let upgrade: UpgradeWatch? = drill.asks(.transactionsAfterUpgrade) ? UpgradeWatch(cluster, before, ledger) : nil
    let watching = Task {
      async let trying: Void? = upgrade?.run()
      await watch.run()
      await trying
    }
    defer {
      cluster?.readers.stop()
      cluster?.flood.stop()
    }
    var evidence: DrillEvidence
    do {
      evidence = try await observe(try LoadUnderFaults(plan), ledger, machine)
    } catch {
      watching.cancel()
      await watching.value
      throw error
    }
    watch.stop()
    await cluster?.restore.history.stop()
    upgrade?.stop()
    // What has not arrived by now is not waited for either.
    if evidence.interruption != nil { watching.cancel() }
    await watching.value
    evidence.replication = watch.finding
    if let before {
      evidence.elections = try? await cluster?.view().elections(since: before)
      let fed = drill.load.messages == 0 ? [] : try cluster?.gatewayTable(before).map { [$0] } ?? []
      evidence.use = await LoadUse.find(before, known: ends, names + fed, evidence, cluster)
      evidence.use.idle.subtract(drill.traffic.flatMap { before.names(of: $0.roles + $0.indirectRoles) })
      evidence.isMirrorUsed =
        before.mirror.map { fed.contains($0.table) || (names.contains($0.table) && plan.writes) } ?? false
    }
    evidence.scans = drill.scans ? cluster?.readers.finding : nil
    if evidence.interruption == nil {
      do {
        evidence.upgrade = await upgrade?.look()
        evidence.restore = await cluster?.restore.look()
        evidence.traffic = await traffic.look(notes)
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

  private func observe(_ load: LoadUnderFaults, _ ledger: Ledger, _ machine: MachineWatch?) async throws
    -> DrillEvidence
  {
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
      var origin = ContinuousClock.now
      var sampling: Task<[ShardSample], Never>?
      do {
        // Faults have the load's own time. A load that cannot begin says why below.
        if let start = await beginnings.first(where: { _ in true }) {
          origin = start
          looking = Task { if let cluster { await faults.keepWatching(cluster, since: start) } }
          sampling = Task { await ShardSample.collect(from: cluster, for: drill, since: start) }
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
      sampling?.cancel()
      await looking?.value
      let shards = await sampling?.value ?? []
      // The checksums at the end may be the first to read a damaged block.
      await faults.lookForSymptoms(afterLoad: true) { try? await cluster?.view() }
      ledger.stop()
      await writing.value
      if let failure { throw failure }
      let (report, history) = try measured.get()
      var surprises: [String] = []
      if let before, let seen = try cluster?.look() {
        faults.close(seen)
        surprises = faults.surprises(from: before, to: seen)
      }
      var evidence = DrillEvidence(load: report, history: history, faults: faults.faults, convergence: convergence)
      evidence.surprises = surprises
      if let machine { evidence.machine = machine.noise(origin: origin, faults: evidence.faults) }
      evidence.shards = shards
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

  /// The timeline, and how long the cluster takes to be whole after the last fault; nil if nobody asks or can tell.
  private func breakAndWait(since start: ContinuousClock.Instant) async throws -> Convergence? {
    guard let cluster else { return nil }
    try await Timeline(
      steps: drill.timeline, cluster: cluster, faults: faults, isIdle: drill.isIdle, loadEnd: drill.load.duration,
      notes: notes
    ).run(from: start)
    return try await Convergence.wait(for: cluster, ifAskedBy: drill, notes)
  }

  private func second(_ second: SecondReport) {
    guard !second.isWarmUp else { return }
    let values = second.total
    let limit = Decimals.shortest(drill.answerWithin.milliseconds / 1_000, 3)
    let late = second.late > 0 ? ", \(second.late) later than \(limit) s (these count for errors_max)" : ""
    notes(
      "\(Clocks.shown(second.atSeconds))  \(Decimals.padded("\(values.operations)", 5)) answers, "
        + "p99 \(Decimals.fixed(values.p99Ms, 1)) ms, max \(Decimals.fixed(values.maxMs, 1)) ms, "
        + "\(values.errors) errors\(late)" + (second.backlog.text.map { "; \($0)" } ?? ""))
  }

  /// Ends what the drill has broken and not made whole itself; of a cluster that goes with the drill nothing.
  private func undoFaults() async {
    guard let cluster, cluster.needsRepair else { return }
    await faults.undo(in: cluster, notes)
  }

  // MARK: Afterwards

  private func look(
    _ names: [String], _ ledger: Ledger, _ tables: DrillTables, _ evidence: inout DrillEvidence
  ) async throws {
    if drill.asks(.regionsEqual), tables.clients.count > 1 {
      notes("comparing the regions")
      evidence.regions = await RegionsFinding.look(
        at: names + [Ledger.table], tables.clients, limit: drill.convergenceLimit)
    }
    if drill.asks(.lostAcknowledgedWrites) {
      notes("looking for \(ledger.acknowledged) acknowledged writes")
      let finding = await ledger.look()
      (evidence.lost, evidence.unread) = (finding.missing, finding.unread)
    }
    if readsStream {
      notes("reading the stream of \(Ledger.table)")
      evidence.stream = await StreamFinding.look(at: ledger, tables.clients[0])
    }
    if drill.asks(.sinkEqual), let cluster, let mirror = try await cluster.view().mirror {
      notes("comparing \(mirror.table) with its mirror")
      evidence.mirror = try await cluster.folder.pausingDemonstrations {
        await MirrorFinding.look(at: mirror, tables.clients[0], limit: drill.convergenceLimit)
      }
    }
    if let lacking = cluster?.standby.lacking {
      notes("the standby lacked \(lacking) changes of the mirror when it was promoted, all of them confirmed")
    }
    try Task.checkCancellation()
  }
}
