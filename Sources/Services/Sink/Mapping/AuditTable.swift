/// `billing_ledger_audit` as the database has it: the sink's own, or one that was there before and stays as it is.
package enum AuditTable: Sendable, Equatable {
  /// It knows each change by its id.
  case own
  /// The ids are in `gantry_audit_events`.
  ///
  /// - Parameter isUniqueByTime: whether its key allows one change of an encounter at a time. Then two of one time are told
  ///   a microsecond apart.
  case foreign(isUniqueByTime: Bool)

  package static let name: String = "billing_ledger_audit"

  /// Takes the columns' values, the ids, and for the sink's own table the mirrored table's name. A change that was told
  /// before is not told again.
  ///
  /// - Parameter areNew: then such a change may make the statement fail.
  package func insertion(areNew: Bool = false) -> String {
    switch self {
    case .own:
      """
      INSERT INTO billing_ledger_audit
        (patient_id, encounter_id, old_status, new_status, changed_at, event_id, table_name)
      SELECT v.a, v.b, v.c, v.d, v.e, v.f, $7
      FROM unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::timestamptz[], $6::bytea[]) AS v(a, b, c, d, e, f)
      \(areNew ? "" : "ON CONFLICT (event_id) DO NOTHING")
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
}
