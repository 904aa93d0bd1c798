/// The department's doubts, and what the ledger's items say beyond its columns. They need no new column and no reload.
enum DoubtAndEntryViews {
  static let all = [doubts, ledgerRows, entries].joined(separator: "\n")

  private static let doubts = """
    CREATE VIEW radiology_doubt AS
      SELECT attributes->>'doubtId' AS doubt_id, substr(pk, 9) AS patient_id, attributes->>'orderId' AS order_id,
        attributes->>'doubtKind' AS kind, attributes->>'explanation' AS explanation,
        attributes->>'doubtDetail' AS detail, (attributes->>'createdAt')::timestamptz AS opened_at,
        (attributes->>'settledAt')::timestamptz AS settled_at, attributes->>'settledBy' AS settled_by
      FROM gantry_mirror WHERE pk LIKE 'PATIENT#%' AND sk LIKE 'DOUBT#%' AND attributes->>'doubtId' IS NOT NULL;
    """

  /// The ledger may be the user's own. A view on it would forbid changing a column's type, which users need for longer
  /// values and erasures for dropping statistics. A function forbids nothing, and the planner inlines it.
  /// Its body is not checked here, because the mapping's check explains a missing column better.
  private static let ledgerRows = """
    SET LOCAL check_function_bodies = off;
    DO $do$ BEGIN EXECUTE format($function$
      CREATE FUNCTION gantry_ledger_rows() RETURNS TABLE (
        transaction_id text, order_id text, patient_id text, service_date date, procedure_code text,
        charge_amount numeric, insurance_amount numeric, patient_responsibility numeric, payment_status text,
        claim_number text, created_at timestamptz, updated_at timestamptz)
      LANGUAGE sql STABLE AS $body$
        SELECT transaction_id::text, order_id::text, patient_id::text, service_date::date, procedure_code::text,
          charge_amount::numeric, insurance_amount::numeric, patient_responsibility::numeric, payment_status::text,
          claim_number::text, created_at::timestamptz, updated_at::timestamptz
        FROM %I.billing_ledger $body$ $function$, current_schema()); END $do$;
    """

  /// A row has no item if SQL has inserted it, or after an erasure. Then its amounts and its status tell its kind.
  private static let entries = """
    CREATE VIEW billing_entry AS
      SELECT b.*, coalesce(i.attributes->>'entryKind', CASE
          WHEN i.id IS NULL AND payment_status = 'ADJUSTED' AND charge_amount < 0 THEN 'ADJUSTMENT'
          WHEN charge_amount < 0 OR i.attributes->>'credits' IS NOT NULL THEN 'CREDIT'
          WHEN i.id IS NULL AND charge_amount = 0 AND (insurance_amount <> 0 OR patient_responsibility <> 0)
          THEN 'PAYMENT'
          ELSE 'CHARGE' END) AS kind,
        i.attributes->>'modifiers' AS modifiers, i.attributes->>'credits' AS credits
      FROM gantry_ledger_rows() b LEFT JOIN gantry_mirror i ON i.mapped_key IS NOT NULL
        AND \(RowDigest.sql("i.mapped_table", "i.mapped_key")) = \(RowDigest.sql("'billing_ledger'", "b.transaction_id"));
    """
}
