internal import Glibc
internal import PostgreSQL
internal import Streams

extension BatchPlace {
  /// For rows that go without a record that says so.
  static func removing(_ rows: [RowName], of table: String, evictsRefused: Bool = false) -> BatchPlace {
    BatchPlace(
      stream: StagedChunk.streamName, shard: table,
      fence: { _ in Statement("SELECT 1 FROM gantry_tables WHERE table_name = $1", [.text(table)]) },
      abandoned: rows, evictsRefused: evictsRefused)
  }
}

/// Somebody else has the lease: nothing was applied.
struct LeaseLost: Error, Equatable, CustomStringConvertible {
  var description: String { "this sink has lost its lease" }
}

/// Applies batches: mirror, mapped tables, audit, dead letters and checkpoint in one transaction.
struct Applier: Sendable {
  /// Serialisation failures, deadlocks, rows that somebody else took, and parents that somebody else deleted in between.
  static let attemptsMax = 20

  let shape: TableShape
  let schema: TargetSchema

  /// Applies the entries in their order. Where PostgreSQL refuses data, the batch is halved until what is refused is
  /// alone, and set aside; each part moves the checkpoint with it.
  ///
  /// Throws `LeaseLost`, or a `PostgresError` that is about the connection or the schema; what was committed before
  /// stays.
  func apply(_ entries: [BatchEntry], from place: BatchPlace, on connection: Connection) throws -> ApplyOutcome {
    var outcome = ApplyOutcome(tables: schema.tables.count)
    try apply(entries[...], from: place, on: connection, &outcome)
    return outcome
  }

  private func apply(
    _ entries: ArraySlice<BatchEntry>, from place: BatchPlace, on connection: Connection, _ outcome: inout ApplyOutcome
  ) throws {
    do {
      outcome += try attempt(entries, BatchAttempt(), place, connection)
    } catch let error as PostgresError where error.isAboutData && !error.isSharedRow {
      guard entries.count > 1 else { return try isolate(entries, error, place, connection, &outcome) }
      let middle = entries.startIndex + entries.count / 2
      try apply(entries[..<middle], from: place, on: connection, &outcome)
      try apply(entries[middle...], from: place, on: connection, &outcome)
    }
  }

  /// The one entry that is refused.
  private func isolate(
    _ entries: ArraySlice<BatchEntry>, _ refusal: PostgresError, _ place: BatchPlace, _ connection: Connection,
    _ outcome: inout ApplyOutcome
  ) throws {
    var refusal = refusal
    for mode in BatchAttempt.Mode.allCases.dropFirst() {
      do {
        outcome += try attempt(entries, BatchAttempt(mode: mode, refusal: refusal), place, connection)
        return
      } catch let error as PostgresError where error.isAboutData && mode != .lettersOnly {
        if mode > .withoutWaiting { refusal = error }
      }
    }
  }

  /// Tries again what one dead letter tells. Throws the `PostgresError` that refuses it; nothing has changed then.
  ///
  /// - Parameter change: nil where only an abandoned row is to go.
  func retry(_ change: ItemChange?, from place: BatchPlace, on connection: Connection) throws -> ApplyOutcome {
    let entries = change.map { [BatchEntry.change($0)] } ?? []
    do {
      return try attempt(entries[...], BatchAttempt(), place, connection)
    } catch let error as PostgresError where error.isAboutData {
      return try attempt(entries[...], BatchAttempt(mode: .withoutWaiting, refusal: error), place, connection)
    }
  }

  private func attempt(
    _ entries: ArraySlice<BatchEntry>, _ first: BatchAttempt, _ place: BatchPlace, _ connection: Connection
  ) throws -> ApplyOutcome {
    var attempt: BatchAttempt = first
    // Without a mapping, shards have no rows to compete for.
    if !schema.tables.isEmpty { attempt.patience = LockPatience(entries: entries.count) }
    var (retries, conflicts): (Int, Int) = (0, 0)
    while true {
      do {
        var outcome: ApplyOutcome = try transact(entries, &attempt, place, connection)
        outcome.retries = retries
        return outcome
      } catch {
        if (error as? PostgresError)?.isConnectionLost != true { connection.rollBack() }
        retries += 1
        if let failure = error as? PostgresError, attempt.learn(from: failure) { continue }
        conflicts += 1
        guard let attemptsMax = Self.attemptsMax(after: error), conflicts < attemptsMax else { throw error }
        usleep(UInt32.random(in: 0...UInt32(1_000 * conflicts)))
      }
    }
  }

  /// Begins, moves the checkpoint if lease and mapping still hold, and lets the batch write and commit.
  private func transact(
    _ entries: ArraySlice<BatchEntry>, _ attempt: inout BatchAttempt, _ place: BatchPlace, _ connection: Connection
  ) throws -> ApplyOutcome {
    var batch: BatchTransaction = BatchTransaction(
      shape: shape, schema: schema, place: place, entries: entries, attempt: attempt, connection: connection)
    let registration: Statement = Statement(
      "SELECT generation, mapping <> $2, \(LockPatience.hasTriggers), \(Rebinding.columns) FROM gantry_tables WHERE table_name = $1",
      [.text(shape.name), .optional(schema.fence?.text)])
    let lock: Statement = TableProgress.lock(shape.name, isExclusive: place.isExclusive)
    let opening: [Statement] = [.begin, lock, place.fence(entries), registration] + attempt.patience.begin
    let answers: [ResultRows] = try connection.pipeline(opening + batch.lookups)
    guard answers[2].affected == 1 else { throw LeaseLost() }
    guard answers[3].count == 1 else { throw SinkError("the table \(shape.name) is not registered in gantry_tables") }
    if answers[3].flag(0, 1), let fence: MappingFence = schema.fence { throw fence.refusal }
    if answers[3].flag(0, 2), attempt.patience != .full {
      _ = try connection.pipeline(attempt.patience.end)
      attempt.patience = .full
    }
    return try batch.run(
      generation: answers[3].integer(0, 0)!, rebinding: Rebinding(answers[3], from: 3),
      found: answers[opening.count...], patience: attempt.patience)
  }

  /// Nil where the same again would end in the same way.
  private static func attemptsMax(after error: any Error) -> Int? {
    guard let error = error as? PostgresError else { return error is Overtaken ? attemptsMax : nil }
    if error.isSerializationFailure || error.isSharedRow { return attemptsMax }
    return error.isForeignKeyViolation ? 3 : nil
  }
}

extension BatchAttempt {
  /// Gives up the assumption that `error` proves wrong. Returns whether there was one.
  fileprivate mutating func learn(from error: PostgresError) -> Bool {
    if let longer: LockPatience = patience.doubled(after: error) {
      patience = longer
    } else if error.isSharedRow, !asksForHolders {
      asksForHolders = true
    } else if error.isRepeatedInsert, insertsPlainly {
      insertsPlainly = false
    } else {
      return false
    }
    return true
  }
}

extension PostgresError {
  /// A load and a reader brought the same new item, or a record was read twice.
  fileprivate var isRepeatedInsert: Bool {
    sqlState == "23505" && !isSharedRow && ["gantry_mirror", AuditTable.name].contains(table)
  }

  /// Two items would have one row.
  fileprivate var isSharedRow: Bool { sqlState == "23505" && constraint == OwnerStatements.uniqueRow }
}
