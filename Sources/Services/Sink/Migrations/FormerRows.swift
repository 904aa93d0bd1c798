internal import PostgreSQL
internal import Streams

/// The rows that items had in tables which have left the mapping. If such a table returns, the load deletes those that
/// no item has any more. Rows that others wrote are not among them.
///
/// `gantry_former_rows` is created when it is first needed, so that other mirrors need no migration.
struct FormerRows {
  /// Rows that are deleted at a time.
  static let rowsMax: Int = 200

  private static let creation: String = """
    CREATE TABLE gantry_former_rows (
      id bytea PRIMARY KEY, table_name text NOT NULL, target_table text NOT NULL, target_key text NOT NULL)
    """

  let connection: Connection
  /// The mirrored table.
  let table: String

  private func exists() throws -> Bool {
    try !connection.query("SELECT to_regclass('gantry_former_rows')").isNull(0, 0)
  }

  /// Takes the rows of `target` from their items, and from the letters of refused deletions.
  func remember(_ target: String) throws {
    if try !exists() { try connection.script(Self.creation) }
    for sql in [
      """
      INSERT INTO gantry_former_rows SELECT \(RowDigest.sql("b", "c")), a, b, c FROM (
        SELECT table_name, mapped_table, mapped_key FROM gantry_mirror
        UNION ALL SELECT table_name, target_table, target_key FROM gantry_dead_letters) AS v(a, b, c)
      WHERE a = $1 AND b = $2 AND c IS NOT NULL ON CONFLICT DO NOTHING
      """,
      "UPDATE gantry_mirror SET mapped_table = NULL, mapped_key = NULL WHERE table_name = $1 AND mapped_table = $2",
      "DELETE FROM gantry_dead_letters WHERE table_name = $1 AND target_table = $2",
    ] { try connection.query(sql, [.text(table), .text(target)]) }
  }

  /// Deals with some rows of tables that have returned, after a load has published all items. Returns whether there were
  /// any.
  func removeSome(_ applier: Applier, under lease: LoadLease) throws -> Bool {
    guard try exists() else { return false }
    // Children first: none has to be parked.
    for index in applier.schema.matchOrder.sorted(by: >) {
      let rule: TableRule = applier.schema.tables[index].rule
      let rows: ResultRows = try connection.query(
        """
        SELECT id, target_key FROM gantry_former_rows WHERE table_name = $1 AND target_table = $2
        ORDER BY id LIMIT \(Self.rowsMax)
        """, [.text(table), .text(rule.table)])
      guard rows.count > 0 else { continue }
      let keys: [[UInt8]] = (0..<rows.count).compactMap { rule.keyType.key(from: rows.bytes($0, 1)!) }
      try remove(keys.map { RowName(table: index, key: $0) }, applier, lease)
      let ids: ArrayColumn = ArrayColumn(.bytea, (0..<rows.count).map { rows.binary($0, 0)! })
      try connection.transaction {
        try LoadTable(connection: connection, table: table).renew(lease, in: .removing)
        try connection.query("DELETE FROM gantry_former_rows WHERE id = ANY($1)", [.array(ids)])
      }
      return true
    }
    return false
  }

  /// A deletion that PostgreSQL refuses becomes a dead letter.
  private func remove(_ names: [RowName], _ applier: Applier, _ lease: LoadLease) throws {
    let place: BatchPlace = BatchPlace(
      stream: StagedChunk.streamName, shard: table, fence: { _ in lease.fence() }, abandoned: names, isExclusive: true)
    do {
      _ = try applier.retry(nil, from: place, on: connection)
    } catch let error as PostgresError where error.isAboutData {
      guard names.count == 1 else {
        for name in names { try remove([name], applier, lease) }
        return
      }
      let change: ItemChange = ItemChange(
        identity: ItemIdentity(id: [], pk: [], sk: []), event: .remove, sequence: .zero, changedAt: StagedChunk.now())
      let letter: DeadLetter = DeadLetter(
        change, table: applier.schema.tables[names[0].table].name, abandonedKey: names[0].key, refusal: error)
      _ = try connection.pipeline([
        lease.fence(),
        LetterStatements.insert(letter, table: table, stream: place.stream, shard: table, attempts: 0, retries: false),
      ])
    }
  }
}
