package import PostgreSQL

/// What the radiology tables and the audit say about each patient.
package enum MirroredPatients {
  /// By `mrn` and the name of an attribute: its value in each row. `audit` has the new statuses, oldest first.
  package static func read(_ target: PostgresTarget) async throws -> [String: [String: [String]]] {
    try await target.read { (connection: Connection) in
      let rows: ResultRows = try connection.query(
        """
        SELECT mrn, name, value FROM patient LEFT JOIN (
          SELECT patient_id, 'audit' AS name, new_status::text AS value, changed_at FROM billing_ledger_audit
          UNION ALL SELECT patient_id, 'orderStatus', order_status, NULL FROM radiology_order
          UNION ALL SELECT patient_id, v.*, NULL FROM billing_ledger,
            LATERAL (VALUES ('chargeAmount', charge_amount::text), ('paymentStatus', payment_status)) v
          UNION ALL SELECT patient_id, v.*, NULL FROM radiology_report JOIN radiology_order USING (order_id),
            LATERAL (VALUES ('reportStatus', report_status::text), ('findingsText', findings_text),
              ('impressionText', impression_text)) v
        ) facts USING (patient_id) ORDER BY changed_at
        """)
      var patients: [String: [String: [String]]] = [:]
      for row: Int in 0..<rows.count {
        let (mrn, name): (String, String) = (rows.text(row, 0) ?? "", rows.text(row, 1) ?? "")
        patients[mrn, default: [:]][name, default: []].append(rows.text(row, 2) ?? "")
      }
      return patients
    }
  }
}
