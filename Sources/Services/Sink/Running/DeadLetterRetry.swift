internal import Dates
internal import Items
public import PostgreSQL
internal import Streams

/// Tries dead letters again, with the mapping that the last sink used: after a column was added, or a row that was in the
/// way is gone.
public struct DeadLetterRetry: Sendable {
  public struct Report: Equatable, Sendable {
    /// Applied now.
    public var applied = 0
    /// Overtaken: the item has a newer version.
    public var overtaken = 0
    /// Refused again.
    public var refused = 0
    /// Records without a readable image; a person has to look at them.
    public var untried = 0

    public var text: String {
      "\(applied) applied, \(overtaken) dropped because the item has changed since, \(refused) refused again, \(untried) not tried"
    }

    public var json: String {
      #"{"applied":\#(applied),"overtaken":\#(overtaken),"refused":\#(refused),"untried":\#(untried)}"#
    }
  }

  public static func run(_ target: PostgresTarget) async throws -> Report {
    let session = Session(target)
    defer { session.end() }
    return try await session.run { try DeadLetterRetry.run($0) }
  }

  static func run(_ connection: Connection) throws -> Report {
    var report = Report()
    guard try Migrator(connection: connection).migrateUsed() else { return report }
    let tables = try connection.query("SELECT table_name, mapping FROM gantry_tables ORDER BY table_name")
    for row in 0..<tables.count {
      let name = tables.text(row, 0)!
      guard let shape = try TableProgress.shape(name, on: connection) else { continue }
      let text = tables.text(row, 1)!
      let mapping = text.isEmpty ? Mapping.none : try Mapping.parse(text, file: "mapping of \(name)")
      let schema = try SchemaWatch(connection: connection, mapping: mapping, table: name).read()
      report += try LetterRetry(applier: Applier(shape: shape, schema: schema), connection: connection).run(.all)
    }
    return report
  }
}

extension DeadLetterRetry.Report {
  static func += (left: inout Self, right: Self) {
    left.applied += right.applied
    left.overtaken += right.overtaken
    left.refused += right.refused
    left.untried += right.untried
  }
}

/// Tries the letters of one table again.
struct LetterRetry {
  enum Choice {
    case all
    /// Those whose time has come, at most so many.
    case due(Int)

    var condition: String {
      switch self {
      case .all: "ORDER BY letter_id"
      case .due(let most): "AND retry_at <= clock_timestamp() ORDER BY retry_at LIMIT \(most)"
      }
    }
  }

  /// Unique values of one row that others may have.
  private static let obstaclesMax = 3

  let applier: Applier
  let connection: Connection

  func run(_ choice: Choice) throws -> DeadLetterRetry.Report {
    var report = DeadLetterRetry.Report()
    let letters = try connection.query(
      """
      SELECT letter_id, stream, shard, sequence_number, id, pk, sk, event, image, changed_at::text, attempts,
        target_table, target_key
      FROM gantry_dead_letters WHERE table_name = $1 AND \(LetterStatements.isReady) \(choice.condition)
      """, [.text(applier.shape.name)])
    for row in 0..<letters.count { try retry(letters, row, &report) }
    return report
  }

  private func retry(_ letters: ResultRows, _ row: Int, _ report: inout DeadLetterRetry.Report) throws {
    let (change, abandoned) = (try Self.change(letters, row), abandonedRow(letters, row))
    let letter = letters.integer(row, 0)!
    let parked: [UInt8]? = letters.text(row, 1) == ParkedLetters.streamName ? letters.binary(row, 4) : nil
    guard change != nil || parked != nil || !letters.isNull(row, 12) else {
      // It must not stand before others that are due.
      try connection.query("UPDATE gantry_dead_letters SET retry_at = NULL WHERE letter_id = $1", [.integer(letter)])
      report.untried += 1
      return
    }
    // The letter is the lease: whoever deletes it may apply it.
    let place = BatchPlace(
      stream: letters.text(row, 1)!, shard: letters.text(row, 2)!,
      fence: { _ in Statement("DELETE FROM gantry_dead_letters WHERE letter_id = $1", [.integer(letter)]) },
      repeats: true, attempts: letters.integer(row, 10)! + 1, abandoned: abandoned.map { [$0] } ?? [])
    do {
      let outcome = try parked.map(unpark) ?? apply(change, place)
      if outcome.letters > 0 {
        report.refused += 1
      } else if outcome.stale > 0 {
        report.overtaken += 1
      } else {
        report.applied += 1
      }
    } catch is LeaseLost {
      report.overtaken += 1
    } catch let error as PostgresError where error.isAboutData {
      let postponed = LetterStatements.postpone(letter, error)
      try connection.query(postponed.sql, postponed.parameters)
      report.refused += 1
    }
  }

  private func apply(_ change: ItemChange?, _ place: BatchPlace) throws -> ApplyOutcome {
    var row: MappedRow?
    if let image: AttributeMap = change?.image, case .row(let mapped) = applier.schema.map(image, of: applier.shape) {
      row = mapped
    }
    return try clearingTheWay(of: row) { try applier.retry(change, from: place, on: connection) }
  }

  private func unpark(_ id: [UInt8]) throws -> ApplyOutcome {
    let found: ResultRows = try connection.query(ParkedRows.select + " WHERE id = $1", [.bytes(id)])
    var outcome: ApplyOutcome = ApplyOutcome(tables: applier.schema.tables.count)
    outcome.unparked = try clearingTheWay(of: ParkedRows.rows(found, applier.schema).first) {
      try Sweep(schema: applier.schema, connection: connection).place(id)
    }
    outcome.stale = found.count == 0 ? 1 : 0
    return outcome
  }

  /// Repeats `write` while stale rows with a unique value of `row` can be removed.
  private func clearingTheWay<Value>(of row: MappedRow?, _ write: () throws -> Value) throws -> Value {
    for _ in 0..<Self.obstaclesMax {
      do {
        return try write()
      } catch let error as PostgresError where error.sqlState == "23505" {
        let stale = StaleRow(applier: applier, connection: connection)
        guard let row, try stale.remove(inTheWayOf: row, error) else { throw error }
      }
    }
    return try write()
  }

  /// The row of an item that is gone. Nil if no mapped table can have that row any more.
  private func abandonedRow(_ rows: ResultRows, _ row: Int) -> RowName? {
    guard let table = rows.text(row, 11).flatMap({ applier.schema.index(of: $0) }), let key = rows.bytes(row, 12)
    else { return nil }
    return applier.schema.tables[table].rule.keyType.key(from: key).map { RowName(table: table, key: $0) }
  }

  private static func change(_ rows: ResultRows, _ row: Int) throws -> ItemChange? {
    guard let id = rows.binary(row, 4), let image = rows.binary(row, 8),
      let event = rows.text(row, 7).flatMap({ ReceivedRecord.Event(rawValue: $0) }),
      let sequence = rows.text(row, 3).flatMap({ SequenceNumber($0) }),
      let changedAt = rows.text(row, 9).flatMap({ Timestamp($0) })
    else { return nil }
    return ItemChange(
      identity: ItemIdentity(id: id, pk: rows.bytes(row, 5)!, sk: rows.bytes(row, 6)!), event: event,
      sequence: sequence, changedAt: changedAt, image: try EncodedItem(validating: image).decode())
  }
}
