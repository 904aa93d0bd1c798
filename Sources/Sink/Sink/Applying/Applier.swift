internal import Glibc

/// Where a batch comes from, and the statement that proves that it still may be applied.
struct BatchPlace: Sendable {
  var stream: String
  var shard: String
  /// Moves the checkpoint to the end of the entries, under the lease's number. It changes exactly one row, or the lease
  /// has gone to somebody else.
  var fence: @Sendable (ArraySlice<BatchEntry>) -> Statement
  /// Whether changes with the mirror's own version are applied again: for dead letters that are tried anew.
  var repeats = false
  /// How often they were tried anew before.
  var attempts = 0
  /// Of a load that mends a gap: the newest change that the stream had told before. What the load finds changed was written
  /// after it.
  var lastTold: Timestamp?
  /// Rows whose items are gone: they go too, unless other items are these rows now.
  var abandoned: [RowName] = []
  /// Whether they also go where their items are there but were refused, so that the rows are out of date.
  var evictsRefused = false
  /// Whether other batches of the table wait meanwhile, so that no new item takes an abandoned row unseen.
  var isExclusive: Bool = false

  /// For rows that go without a record that says so.
  static func removing(_ rows: [RowName], of table: String, evictsRefused: Bool = false) -> BatchPlace {
    BatchPlace(
      stream: StagedChunk.streamName, shard: table,
      fence: { _ in Statement("SELECT 1 FROM gantry_tables WHERE table_name = $1", [.text(table)]) },
      abandoned: rows, evictsRefused: evictsRefused)
  }
}

/// Somebody else has the lease: nothing was applied.
struct LeaseLost: Error, Equatable {}

/// Applies batches: mirror, mapped tables, audit, dead letters and checkpoint in one transaction.
struct Applier: Sendable {
  /// How far a batch that PostgreSQL refuses is cut back, until it goes in.
  enum Mode: CaseIterable, Comparable, Sendable {
    case whole
    /// Parked rows stay where they are: one of them may be what is refused.
    case withoutWaiting
    /// No rows: they become a dead letter.
    case withoutRows
    /// Nor a row of the audit, where that is a table of the user's own.
    case withoutAudit
    /// Nothing but the dead letter.
    case lettersOnly
  }

  struct Attempt: Sendable {
    var mode = Mode.whole
    /// Why it is no longer tried as a whole.
    var refusal: PostgresError?
    /// Whether it looks who else has the rows that its items are new to.
    var asksForHolders = false
  }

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
      outcome += try attempt(entries, Attempt(), place, connection)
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
    for mode in Mode.allCases.dropFirst() {
      do {
        outcome += try attempt(entries, Attempt(mode: mode, refusal: refusal), place, connection)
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
      return try attempt(entries[...], Attempt(), place, connection)
    } catch let error as PostgresError where error.isAboutData {
      return try attempt(entries[...], Attempt(mode: .withoutWaiting, refusal: error), place, connection)
    }
  }

  private func attempt(
    _ entries: ArraySlice<BatchEntry>, _ first: Attempt, _ place: BatchPlace, _ connection: Connection
  ) throws -> ApplyOutcome {
    var attempt = first
    var retries = 0
    while true {
      do {
        var transaction = BatchTransaction(
          applier: self, place: place, entries: entries, attempt: attempt, connection: connection)
        var outcome = try transaction.run()
        outcome.retries = retries
        return outcome
      } catch {
        guard let attemptsMax = Self.attemptsMax(after: error), retries + 1 < attemptsMax else {
          if (error as? PostgresError)?.isConnectionLost != true { connection.rollBack() }
          throw error
        }
        connection.rollBack()
        retries += 1
        if (error as? PostgresError)?.isSharedRow == true, !attempt.asksForHolders {
          attempt.asksForHolders = true
          continue
        }
        usleep(UInt32.random(in: 0...UInt32(1_000 * retries)))
      }
    }
  }

  /// Nil where the same again would end in the same way.
  private static func attemptsMax(after error: any Error) -> Int? {
    guard let error = error as? PostgresError else { return error is Overtaken ? attemptsMax : nil }
    if error.isSerializationFailure || error.isSharedRow { return attemptsMax }
    return error.isForeignKeyViolation ? 3 : nil
  }
}

extension PostgresError {
  /// Two items would have one row.
  fileprivate var isSharedRow: Bool { sqlState == "23505" && constraint == OwnerStatements.uniqueRow }
}
