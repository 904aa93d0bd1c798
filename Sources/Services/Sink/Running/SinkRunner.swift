internal import Client
internal import Logging
internal import PostgreSQL
internal import Streams
internal import Synchronization
internal import Telemetry

/// Everything that a running sink was told.
struct SinkPlan: Sendable {
  var table: String
  var target: PostgresTarget
  var mapping: Mapping
  var residencyKey: String?
  /// Unlike any other sink's.
  var owner: String
  /// Whether a table that is not there yet is waited for.
  var awaitsTable = false
  /// Whether the mapping's tables are made where they are missing.
  var createsTables = false
  var pace = PollPace()
  var loadSegments = 4
  /// To PostgreSQL, however many shards the stream has; at least two.
  var connectionsMax = 8
  var tickMs = 1_000
}

/// One sink: takes shards, reads them, and looks after loads and what was set aside, until its task is cancelled.
///
/// Readers and loads share connections; leases have one of their own, so that they are kept however busy the others are.
actor SinkRunner {
  /// How often the stream's shards are asked for, in ticks.
  static let describeEveryTicks = 5
  static let maintainEveryTicks = 10
  static let warnEveryTicks = 60

  private let plan: SinkPlan
  private let api: any StreamsAPI
  private let metrics: SinkMetrics
  private let refusals: RefusalLog
  private let logger: Logger
  private let session: Session
  private let shared: Session
  private var workers: [String: Task<Void, Never>] = [:]
  private var load: Task<Void, Never>?
  /// The time until the next turn. The end of a shard cuts it short, so that its children are read at once.
  private var pause: Task<Void, any Error>?
  private var needsDescription = true
  /// Of the definitions that the sink works with; nil until it has looked.
  private var fingerprint: String?
  /// After a lost connection another server may answer, which lacks even the tables.
  private var needsPreparation = false
  /// Whether the database may know of this sink.
  private var hasBegun = false
  /// As the last description of the table said.
  private var isStreamOn: Bool = false

  init(_ plan: SinkPlan, api: any StreamsAPI, metrics: SinkMetrics, logger: Logger) {
    self.plan = plan
    self.api = api
    self.metrics = metrics
    self.logger = logger
    refusals = RefusalLog(logger)
    session = Session(plan.target)
    shared = Session(plan.target, connectionsMax: max(1, plan.connectionsMax - 1))
  }

  /// Runs until the task is cancelled, whatever it waits for then. Throws where the sink cannot work at all: a missing
  /// table, stream or column.
  func run() async throws {
    do {
      try await mirror()
    } catch {
      await stop()
      guard error is CancellationError else { throw error }
      return
    }
    await stop()
  }

  private func mirror() async throws {
    var setup = try await SinkSetup(plan: plan, api: api, session: session, logger: logger).run()
    hasBegun = true
    var tick = 0
    while !Task.isCancelled {
      let pause = Task { [plan] in try await TaskTimer.sleep(for: .milliseconds(plan.tickMs)) }
      self.pause = pause
      do {
        if needsPreparation || tick % Self.describeEveryTicks == 0 {
          try await findStream(&setup)
          try await followDefinitions(&setup)
        }
        try await turn(setup, tick)
        metrics.turned(obstacle: isStreamOn ? nil : "the table's stream, which is off")
      } catch let error where error is CancellationError || error is SinkError {
        throw error
      } catch {
        logger.warning("waiting to retry", metadata: ["reason": "\(error)"])
        metrics.retries.add()
        metrics.turned(obstacle: error is PostgresError ? "PostgreSQL" : "the table")
        if (error as? PostgresError)?.isConnectionLost == true { needsPreparation = true }
      }
      // Above all where nothing else goes on: PostgreSQL or the endpoint may be away.
      if tick % Self.warnEveryTicks == 0 {
        warnOfRetention()
        refusals.tellRest()
      }
      tick += 1
      await withTaskCancellationHandler {
        _ = await pause.result
      } onCancel: {
        pause.cancel()
      }
    }
  }

  /// A stream that was switched off and on again is another one. Throws `SinkError` where the table itself is.
  private func findStream(_ setup: inout SinkSetup.Prepared) async throws {
    needsDescription = true
    let facts = try await api.describe(table: plan.table)
    if needsPreparation {
      setup.schema = try await session.run { [plan] in try SinkSetup.prepare(plan, facts, $0, isStart: false) }
      needsPreparation = false
    } else {
      try await session.run { try TableProgress.bind(facts, on: $0) }
    }
    if facts.viewType == nil, isStreamOn {
      logger.warning("the table's stream is off; the mirror stands still until it is on with NEW_AND_OLD_IMAGES")
    }
    isStreamOn = facts.viewType != nil
    guard let stream = facts.stream, stream != setup.stream else { return }
    logger.warning("the table has a new stream", metadata: ["stream": "\(stream)"])
    try SinkSetup(plan: plan, api: api, session: session, logger: logger).checkView(facts)
    setup.stream = stream
  }

  /// Reads the mapped tables' definitions again where they have changed. Its readers begin anew with them, and so does
  /// what was refused before.
  private func followDefinitions(_ setup: inout SinkSetup.Prepared) async throws {
    let (mapping, table) = (plan.mapping, plan.table)
    let current = try await session.run {
      try SchemaWatch(connection: $0, mapping: mapping, table: table).fingerprint()
    }
    guard let known = fingerprint, known != current else {
      fingerprint = current
      return
    }
    let oids: [Int] = setup.schema.tables.map(\.oid)
    do {
      setup.schema = try await session.run { connection in
        let schema = try SchemaWatch(connection: connection, mapping: mapping, table: table).read()
        if schema.matchOrder.contains(where: { !oids.contains(schema.tables[$0].oid) }) {
          _ = try connection.pipeline(TableProgress.reload(table))
        }
        try connection.query(LetterStatements.retryAll, [.text(table)])
        return schema
      }
    } catch let error as SinkError {
      fingerprint = current
      logger.warning("a mapped table has changed and no longer fits", metadata: ["reason": "\(error)"])
      return
    }
    fingerprint = current
    logger.info("the definitions of mapped tables were read again")
    load?.cancel()
    for worker in workers.values { worker.cancel() }
  }

  private func turn(_ setup: SinkSetup.Prepared, _ tick: Int) async throws {
    try await session.run { try setup.schema.fence?.check(on: $0) }
    let read: [String] = try await streams(setup)
    for stream in read { try await share(stream, setup) }
    needsDescription = false
    if tick % Self.maintainEveryTicks == 0 { try await maintain(setup) }
    // A load beside an older stream would have to be repeated.
    if read == [setup.stream] { try await loadIfDue(setup) }
    try await retryLetters(setup)
  }

  private func warnOfRetention() {
    for lag in metrics.lagsNearRetention {
      logger.warning(
        "near the end of the stream's retention",
        metadata: ["shard": "\(lag.shard)", "lagSeconds": "\(Int(lag.seconds))"])
    }
  }

  // MARK: Shards

  /// Older streams of the table are read to their end before the newest one is begun.
  private func streams(_ setup: SinkSetup.Prepared) async throws -> [String] {
    let table = plan.table
    let older = try await session.run { connection -> [String] in
      let shards = ShardTable(connection: connection, table: table)
      _ = try shards.recordNewStream(setup.stream)
      return try shards.olderStreams(than: setup.stream)
    }
    try await TableBinding.takeOver(table, stream: setup.stream, isFormerRead: older.isEmpty, api, session)
    return older.isEmpty ? [setup.stream] : older
  }

  private func share(_ stream: String, _ setup: SinkSetup.Prepared) async throws {
    let (table, owner) = (plan.table, plan.owner)
    let earlier = try await session.run { try ShardTable(connection: $0, table: table).known(stream) }
    let listed = needsDescription ? try await shards(of: stream) : nil
    let (known, sinks, gaps) = try await session.run { connection -> ([KnownShard], Int, Int) in
      let shards = ShardTable(connection: connection, table: table)
      let sinks = try Leases(connection: connection, table: table, owner: owner).countSinks()
      guard let listed else { return (earlier, sinks, 0) }
      try shards.reopenReturned(stream, listed)
      let gaps = try shards.closeVanished(stream, listed, among: earlier)
      // Where the stream is gone as a whole its rows tell that the next one is new.
      if !listed.isEmpty { try shards.forgetClosed(stream, listed) }
      return (try shards.update(stream, listed), sinks, gaps)
    }
    if gaps > 0 {
      metrics.gaps.add(UInt64(gaps))
      logger.warning("shards disappeared before they were fully read", metadata: ["shards": "\(gaps)"])
    }
    // A lease of a run before this one, or one whose reader has ended: it lapses by itself.
    for shard in ShardChoice.toGive(known, owner: owner, sinks: sinks) { workers[shard]?.cancel() }
    for shard in ShardChoice.toTake(known, owner: owner, sinks: sinks) where workers[shard] == nil {
      try await take(shard, of: stream, setup)
    }
  }

  /// A stream that the service no longer knows has no shards.
  private func shards(of stream: String) async throws -> [StreamShard] {
    do {
      return try await api.shards(of: stream)
    } catch {
      guard error.isNotFound else { throw error }
      return []
    }
  }

  private func take(_ shard: String, of stream: String, _ setup: SinkSetup.Prepared) async throws {
    let (table, owner) = (plan.table, plan.owner)
    let grant = try await session.run { connection in
      try Leases(connection: connection, table: table, owner: owner).take(shard, of: stream)
    }
    guard let grant else { return }
    let worker = ShardWorker(
      api: api, session: shared,
      reader: RecordReader(shape: setup.shape, residency: setup.residency, stream: stream),
      applier: Applier(shape: setup.shape, schema: setup.schema), lease: grant.lease, table: table, pace: plan.pace,
      metrics: metrics, refusals: refusals, logger: logger)
    logger.info("reading a shard", metadata: ["shard": "\(shard)", "epoch": "\(grant.lease.epoch)"])
    workers[shard] = Task { [self] in
      let end = await worker.run(from: grant.position)
      await ended(shard, end, grant.lease)
    }
  }

  private func ended(_ shard: String, _ end: ShardWorker.End, _ lease: ShardLease) async {
    logger.info("no longer reading a shard", metadata: ["shard": "\(shard)", "reason": "\(end)"])
    switch end {
    case .leaseLost: break
    case .finished:
      needsDescription = true
      pause?.cancel()
    case .stopped, .failed:
      let (table, owner) = (plan.table, plan.owner)
      try? await shared.run { try Leases(connection: $0, table: table, owner: owner).release(lease) }
    }
    metrics.left(shard)
    workers[shard] = nil
  }

  // MARK: Loads

  private func loadIfDue(_ setup: SinkSetup.Prepared) async throws {
    guard load == nil else { return }
    let (table, owner, segments) = (plan.table, plan.owner, plan.loadSegments)
    let taken = try await session.run { connection -> (lease: LoadLease, state: LoadState, segments: Int)? in
      let loads = LoadTable(connection: connection, table: table)
      if try loads.isDue() { try loads.begin(segments: segments) }
      return try loads.take(owner: owner)
    }
    guard let taken else { return }
    // The load of a newer mapping must not be scanned with this one's residency rules.
    try await session.run { try setup.schema.fence?.check(on: $0) }
    let run = TableLoadRun(
      api: api, session: shared, lease: taken.lease, segments: taken.segments, shape: setup.shape,
      schema: setup.schema, residency: setup.residency, stream: setup.stream, pace: plan.pace, metrics: metrics,
      refusals: refusals, logger: logger)
    metrics.isLoading.store(true, ordering: .relaxed)
    load = Task { [self] in
      do {
        try await run.run(from: taken.state)
      } catch {
        if !Task.isCancelled { logger.warning("waiting to retry the load", metadata: ["reason": "\(error)"]) }
      }
      loadEnded()
    }
  }

  private func loadEnded() {
    load = nil
    metrics.isLoading.store(false, ordering: .relaxed)
  }

  // MARK: The rest

  /// What other rows were in the way of.
  private func retryLetters(_ setup: SinkSetup.Prepared) async throws {
    let applier = Applier(shape: setup.shape, schema: setup.schema)
    let report = try await session.run {
      try LetterRetry(applier: applier, connection: $0).run(.due(Maintenance.lettersMax))
    }
    if report.applied > 0 {
      logger.info("dead letters were applied after all", metadata: ["records": "\(report.applied)"])
    }
  }

  private func maintain(_ setup: SinkSetup.Prepared) async throws {
    let schema = setup.schema
    let (found, refusal) = try await session.run { try Maintenance(connection: $0, schema: schema).run() }
    if found > 0 {
      metrics.unparked.add(UInt64(found))
      logger.info("parked rows found their parents", metadata: ["rows": "\(found)"])
    }
    if let refusal {
      logger.warning("a parked row is refused by PostgreSQL", metadata: ["reason": "\(refusal)"])
    }
  }

  private func stop() async {
    load?.cancel()
    for worker in workers.values { worker.cancel() }
    for worker in workers.values { await worker.value }
    await load?.value
    shared.end()
    refusals.tellRest()
    if hasBegun {
      let (table, owner) = (plan.table, plan.owner)
      try? await session.run { try Leases(connection: $0, table: table, owner: owner).leave() }
    }
    session.end()
  }
}
