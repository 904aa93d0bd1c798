internal import PostgreSQL

/// `billing_ledger_audit` as the database has it: the sink's own, or one that was there before and stays as it is.
package enum AuditTable: Sendable, Equatable {
  /// It knows each change by its id. ``AuditSchema`` has the function that fills it.
  case own
  /// The ids are in `gantry_audit_events`.
  ///
  /// - Parameter isUniqueByTime: whether its key allows one change of an encounter at a time. Then two of one time are told
  ///   a microsecond apart.
  case foreign(isUniqueByTime: Bool)

  package static let name: String = "billing_ledger_audit"

  /// Takes the columns' values, the ids, and for the sink's own table the mirrored table's name. A change that was told
  /// before is not told again.
  package var insertion: String {
    switch self {
    case .own:
      """
      SELECT 1 FROM gantry_record_audit(
        $1::text[], $2::text[], $3::text[], $4::text[], $5::timestamptz[], $6::bytea[], $7::text)
      """
    case .foreign(let isUniqueByTime):
      """
      WITH new AS (
        INSERT INTO gantry_audit_events (event_id) SELECT unnest($6::bytea[]) ON CONFLICT DO NOTHING RETURNING event_id),
      told AS (
        SELECT v.a, v.b, v.c, v.d, v.e AS at, v.n
        FROM unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::timestamptz[], $6::bytea[])
          WITH ORDINALITY AS v(a, b, c, d, e, f, n)
        JOIN new ON new.event_id = v.f)
      INSERT INTO billing_ledger_audit (patient_id, encounter_id, old_status, new_status, changed_at)
      SELECT a, b, c, d, at\(isUniqueByTime ? Self.moment : "") FROM told
      """
    }
  }

  /// How much later a change is told than it was: by as many microseconds as there are changes of its time before it.
  private static let moment = """
     + interval '1 microsecond' * (row_number() OVER (PARTITION BY a, b, at ORDER BY n) - 1 + (
        SELECT count(*) FROM billing_ledger_audit x WHERE x.patient_id = told.a AND x.encounter_id = told.b
          AND x.changed_at >= told.at AND x.changed_at < told.at + interval '1 millisecond'))
    """

  static let columns = ["patient_id", "encounter_id", "old_status", "new_status", "changed_at"]

  /// Throws a `SinkError` that says what to do where no change could be told to it.
  static func read(_ connection: Connection) throws -> AuditTable {
    let rows = try connection.query(
      """
      SELECT attname, attnotnull AND NOT atthasdef AND attidentity = '' FROM pg_attribute
      WHERE attrelid = to_regclass($1) AND attnum > 0 AND NOT attisdropped
      """, [.text(name)])
    let names = (0..<rows.count).map { rows.text($0, 0)! }
    if names.contains("event_id"), names.contains("table_name") { return .own }
    let missing = columns.filter { !names.contains($0) }
    guard missing.isEmpty else { throw refusal("has no column \(missing.joined(separator: ", "))") }
    let required = (0..<rows.count).filter { rows.flag($0, 1) && !columns.contains(names[$0]) }.map { names[$0] }
    guard required.isEmpty else { throw refusal("needs a value for \(required.joined(separator: ", "))") }
    let table = AuditTable.foreign(isUniqueByTime: try isUniqueByTime(connection))
    do {
      try connection.query("EXPLAIN \(table.insertion)", Array(repeating: .null, count: 6))
    } catch {
      guard !error.isPassing else { throw error }
      throw refusal("cannot be filled: \(error.message)")
    }
    return table
  }

  private static func isUniqueByTime(_ connection: Connection) throws -> Bool {
    let keys = try connection.query(
      """
      SELECT (SELECT string_agg(a.attname, ' ' ORDER BY a.attname) FROM pg_attribute a
        WHERE a.attrelid = i.indrelid AND a.attnum = ANY(i.indkey::int2[]))
      FROM pg_index i WHERE i.indrelid = to_regclass($1) AND i.indisunique
      """, [.text(name)])
    let known = (0..<keys.count).map { keys.text($0, 0) ?? "" }
    // A key that it fills by itself, such as a number, is no obstacle.
    let ours = known.filter { key in key.split(separator: " ").allSatisfy { columns.contains(String($0)) } }
    let byTime = "changed_at encounter_id patient_id"
    if let other = ours.first(where: { $0 != byTime }) {
      throw refusal("allows only one row for each \(other.split(separator: " ").joined(separator: ", "))")
    }
    return !ours.isEmpty
  }

  private static func refusal(_ reason: String) -> SinkError {
    SinkError(
      """
      the table \(name), in which the sink records status changes, already exists and \(reason). Give it another name \
      (ALTER TABLE \(name) RENAME TO …) and start again: the sink creates its own; or mirror into another schema \
      (options=-csearch_path%3DNAME in the URL)
      """)
  }
}
