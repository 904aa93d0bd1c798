internal import Dates
internal import PostgreSQL

/// Moves a load's staged items to the mirror. While PostgreSQL writes one chunk, the next one is read and mapped.
struct LoadPublication: Sendable {
  let session: Session
  let lease: LoadLease
  let applier: Applier
  /// As `BatchPlace.lastTold`.
  let lastTold: Timestamp?

  func run(report: (ApplyOutcome) -> Void) async throws {
    var chunk: StagedChunk = try await session.run { try read(after: position($0), $0) }
    while !chunk.entries.isEmpty {
      try Task.checkCancellation()
      let current: StagedChunk = chunk
      async let next: StagedChunk = session.run { try read(after: current.positions[current.entries.count], $0) }
      report(try await session.run { try applier.apply(current.entries, from: place(of: current), on: $0) })
      chunk = try await next
    }
  }

  private func position(_ connection: Connection) throws -> StagedChunk.Position {
    let rows: ResultRows = try connection.query(
      "SELECT cursor_rank, cursor_id, published FROM gantry_loads WHERE \(LoadLease.condition)", lease.parameters)
    guard rows.count == 1 else { throw LeaseLost() }
    return StagedChunk.Position(
      rank: rows.integer(0, 0) ?? -1, id: rows.binary(0, 1) ?? [], published: rows.integer(0, 2)!)
  }

  private func read(after start: StagedChunk.Position, _ connection: Connection) throws -> StagedChunk {
    let rows: ResultRows = try connection.query(
      """
      SELECT rank, image FROM gantry_staging
      WHERE table_name = $1 AND generation = $2 AND (rank, id) > (SELECT $3::smallint, $4)
      ORDER BY rank, id LIMIT \(TableLoadRun.chunkRows)
      """, [.text(lease.table), .integer(lease.generation), .integer(start.rank), .bytes(start.id)])
    return try StagedChunk(rows, after: start, applier.shape, applier.schema)
  }

  /// Each part of the chunk moves the load's own checkpoint, and only from where the part before it left it.
  private func place(of chunk: StagedChunk) -> BatchPlace {
    let fence: @Sendable (ArraySlice<BatchEntry>) -> Statement = { part in
      let (start, end): (StagedChunk.Position, StagedChunk.Position) = (
        chunk.positions[part.startIndex], chunk.positions[part.endIndex]
      )
      return lease.fence(
        ", cursor_rank = $5::smallint, cursor_id = $6, published = $7",
        [.integer(end.rank), .bytes(end.id), .integer(end.published), .integer(start.published)],
        if: " AND published = $8")
    }
    return BatchPlace(stream: StagedChunk.streamName, shard: lease.table, fence: fence, lastTold: lastTold)
  }
}
