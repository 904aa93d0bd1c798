internal import Client
internal import Dates
internal import Items
internal import Logging
internal import PostgreSQL
internal import Streams

/// Carries a table's load through its states: a sink that takes over goes on where the last one was. So does this one
/// after an error: what it remembers ends with it, as another server may have less than was confirmed.
///
/// The rule (no step back, no gap): staged items are published only after every shard's reader has passed a position
/// that was taken after the scan. Until then the readers apply what they read; an item that they touched since the load
/// began is newer than its staged copy, and one that they did not touch is exactly that copy.
struct TableLoadRun: Sendable {
  static let chunkRows = 1_000

  let api: any StreamsAPI
  let session: Session
  let lease: LoadLease
  let segments: Int
  let shape: TableShape
  let schema: TargetSchema
  let residency: MappingResidency
  let stream: String
  let pace: PollPace
  let metrics: SinkMetrics
  let refusals: RefusalLog
  let logger: Logger

  func run(from start: LoadState) async throws {
    var state = start
    while state != .done {
      logger.info("load of the table", metadata: ["state": "\(state.rawValue)", "generation": "\(lease.generation)"])
      switch state {
      case .scanning:
        try await scan()
        try await checkTable()
        state = try await move(to: .waiting)
      case .waiting:
        try await LoadWait(api: api, session: session, lease: lease, stream: stream, pace: pace).run()
        state = .publishing
      case .publishing:
        try await publish()
        state = try await move(to: .removing)
      case .removing:
        try await removeVanished()
        try await removeFormerRows()
        try await session.run { [lease] in try LoadTable(connection: $0, table: lease.table).finish(lease) }
        state = .done
      case .done: break
      }
    }
    logger.info("the table is loaded", metadata: ["generation": "\(lease.generation)"])
  }

  private func move(to state: LoadState) async throws -> LoadState {
    try await session.run { [lease] in try LoadTable(connection: $0, table: lease.table).move(lease, to: state) }
    return state
  }

  // MARK: Scanning

  private func scan() async throws {
    try await withThrowingTaskGroup { group in
      for segment in 0..<segments {
        let scan = LoadScan(
          api: api, session: session, lease: lease, segment: segment, segments: segments, shape: shape, schema: schema,
          residency: residency, metrics: metrics)
        group.addTask { try await scan.run() }
      }
      try await group.waitForAll()
    }
  }

  /// Another table may have taken the name meanwhile: what was scanned of it would replace the mirror. Throws a `SinkError`
  /// then; nobody gives an old table its name back, so one look after the scan is enough.
  private func checkTable() async throws {
    let facts = try await api.describe(table: lease.table)
    try await session.run { try TableProgress.bind(facts, on: $0) }
  }

  // MARK: Publishing

  private func publish() async throws {
    try await session.run { try $0.script(CoreSchema.stagingIndex) }
    let lastTold = try await session.run { try newestBeforeGap($0) }
    let applier = Applier(shape: shape, schema: schema)
    try await LoadPublication(session: session, lease: lease, applier: applier, lastTold: lastTold).run { outcome in
      metrics.applied(outcome, schema, took: .zero)
      refusals.note(outcome.refusals)
    }
  }

  /// The newest change that the stream had told before a gap; nil where there is no gap.
  private func newestBeforeGap(_ connection: Connection) throws -> Timestamp? {
    let rows = try connection.query(
      """
      SELECT max(written_at) FROM gantry_mirror WHERE table_name = $1 AND generation < $2
        AND EXISTS (SELECT 1 FROM gantry_gaps WHERE table_name = $1 AND resynchronised_at IS NULL)
      """, [.text(lease.table), .integer(lease.generation)])
    return rows.text(0, 0).flatMap { Timestamp($0) }
  }

  // MARK: Removing

  /// Items of the mirror that neither the scan nor a record has shown since the load began.
  /// Children go first, so that none is parked: it may have to stay for its edits.
  private func removeVanished() async throws {
    guard try await session.run({ try !vanished(from: nil, $0).isEmpty }) else { return }
    for table in schema.tables.reversed() where !table.foreignKeys.isEmpty {
      try await removeVanished(from: table.name)
    }
    try await removeVanished(from: nil)
  }

  /// - Parameter target: the mapped table of the items' rows. Nil: all items.
  private func removeVanished(from target: String?) async throws {
    let applier = Applier(shape: shape, schema: schema)
    while true {
      try Task.checkCancellation()
      let removed = try await session.run { [lease] connection -> Int in
        let entries = try vanished(from: target, connection)
        guard !entries.isEmpty else { return 0 }
        let place = BatchPlace(stream: StagedChunk.streamName, shard: lease.table, fence: { _ in lease.fence() })
        return try applier.apply(entries, from: place, on: connection).records
      }
      if removed == 0 { return }
    }
  }

  private func removeFormerRows() async throws {
    let applier: Applier = Applier(shape: shape, schema: schema)
    while try await session.run({ try FormerRows(connection: $0, table: lease.table).removeSome(applier, under: lease) }
    ) {
      try Task.checkCancellation()
    }
  }

  private func vanished(from target: String?, _ connection: Connection) throws -> [BatchEntry] {
    let rows = try connection.query(
      """
      SELECT id, pk, sk FROM gantry_mirror WHERE table_name = $1 AND generation < $2
        AND ($3::text IS NULL OR mapped_table = $3) LIMIT \(Self.chunkRows)
      """, [.text(lease.table), .integer(lease.generation), .optional(target)])
    return (0..<rows.count).map { row in
      .change(
        ItemChange(
          identity: ItemIdentity(id: rows.binary(row, 0)!, pk: rows.bytes(row, 1)!, sk: rows.bytes(row, 2)!),
          event: .remove, sequence: .zero, changedAt: StagedChunk.now()))
    }
  }
}
