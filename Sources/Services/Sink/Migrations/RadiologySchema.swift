/// The relational tables of a radiology department's billing. Tables that are there already stay as they are; whether
/// they have what a mapping fills is checked apart.
enum RadiologySchema {
  private static let stampedTables: Set = ["patient", "radiology_order", "radiology_report", "billing_ledger"]

  /// Every row of these tables has such a value, so it is no sign of an edit.
  static func isTimeOfInsertion(_ column: String, in table: String) -> Bool {
    stampedTables.contains(table) && ["created_at", "updated_at"].contains(column)
  }

  static let tables = """
    CREATE TABLE IF NOT EXISTS patient (
      patient_id VARCHAR(36) PRIMARY KEY DEFAULT gen_random_uuid(),
      mrn VARCHAR(20) UNIQUE NOT NULL,
      first_name VARCHAR(100) NOT NULL,
      last_name VARCHAR(100) NOT NULL,
      date_of_birth DATE NOT NULL,
      gender VARCHAR(20),
      insurance_provider VARCHAR(100),
      insurance_id VARCHAR(50),
      created_at TIMESTAMP WITH TIME ZONE DEFAULT CURRENT_TIMESTAMP,
      updated_at TIMESTAMP WITH TIME ZONE DEFAULT CURRENT_TIMESTAMP
    );
    CREATE TABLE IF NOT EXISTS radiology_order (
      order_id VARCHAR(36) PRIMARY KEY DEFAULT gen_random_uuid(),
      patient_id VARCHAR(36) NOT NULL REFERENCES patient (patient_id),
      ordering_physician VARCHAR(200) NOT NULL,
      procedure_code VARCHAR(20) NOT NULL,
      procedure_description TEXT,
      priority VARCHAR(20) DEFAULT 'ROUTINE',
      clinical_indication TEXT,
      order_status VARCHAR(20) DEFAULT 'PENDING',
      scheduled_datetime TIMESTAMP WITH TIME ZONE,
      created_at TIMESTAMP WITH TIME ZONE DEFAULT CURRENT_TIMESTAMP
    );
    CREATE TABLE IF NOT EXISTS radiology_report (
      report_id VARCHAR(36) PRIMARY KEY DEFAULT gen_random_uuid(),
      order_id VARCHAR(36) NOT NULL REFERENCES radiology_order (order_id),
      radiologist_id VARCHAR(36) NOT NULL,
      findings_text TEXT,
      impression_text TEXT,
      report_status VARCHAR(20) DEFAULT 'DRAFT',
      dicom_study_uid VARCHAR(64),
      created_at TIMESTAMP WITH TIME ZONE DEFAULT CURRENT_TIMESTAMP,
      finalized_at TIMESTAMP WITH TIME ZONE,
      amended_at TIMESTAMP WITH TIME ZONE
    );
    CREATE TABLE IF NOT EXISTS billing_ledger (
      transaction_id VARCHAR(36) PRIMARY KEY DEFAULT gen_random_uuid(),
      order_id VARCHAR(36) NOT NULL REFERENCES radiology_order (order_id),
      patient_id VARCHAR(36) NOT NULL REFERENCES patient (patient_id),
      service_date DATE NOT NULL,
      procedure_code VARCHAR(20) NOT NULL,
      charge_amount DECIMAL(10, 2) NOT NULL,
      insurance_amount DECIMAL(10, 2),
      patient_responsibility DECIMAL(10, 2),
      payment_status VARCHAR(20) DEFAULT 'PENDING',
      claim_number VARCHAR(50),
      created_at TIMESTAMP WITH TIME ZONE DEFAULT CURRENT_TIMESTAMP,
      updated_at TIMESTAMP WITH TIME ZONE DEFAULT CURRENT_TIMESTAMP
    );
    """

  static let indexes = """
    CREATE INDEX IF NOT EXISTS idx_order_patient ON radiology_order (patient_id);
    CREATE INDEX IF NOT EXISTS idx_order_status ON radiology_order (order_status);
    CREATE INDEX IF NOT EXISTS idx_report_order ON radiology_report (order_id);
    CREATE INDEX IF NOT EXISTS idx_billing_patient ON billing_ledger (patient_id);
    CREATE INDEX IF NOT EXISTS idx_billing_order ON billing_ledger (order_id);
    """

  /// Views need no new column in tables that may be the user's own, and no reload.
  static let views = """
    CREATE VIEW patient_merge AS
      WITH RECURSIVE merged AS (
        SELECT substr(pk, 9) AS patient_id, attributes->>'mergedInto' AS merged_into,
          attributes->>'mergedAt' AS merged_at
        FROM gantry_mirror WHERE sk = 'PATIENT#PROFILE' AND attributes->>'mergedInto' IS NOT NULL
      ), chain AS (
        SELECT patient_id, merged_into, merged_into AS survivor_id, merged_at FROM merged
        UNION
        SELECT c.patient_id, c.merged_into, m.merged_into, c.merged_at
        FROM chain c JOIN merged m ON m.patient_id = c.survivor_id
      )
      SELECT patient_id, merged_into, survivor_id, merged_at::timestamptz AS merged_at FROM chain c
      WHERE NOT EXISTS (SELECT 1 FROM merged m WHERE m.patient_id = c.survivor_id);
    CREATE VIEW radiology_notice AS
      SELECT attributes->>'orderId' AS order_id, coalesce(attributes->>'reportNotice', 'On hold.') AS notice
      FROM gantry_mirror
      WHERE (sk LIKE 'REPORT#%' AND attributes->>'reportNotice' IS NOT NULL)
        OR (sk LIKE 'ORDER#%' AND attributes->>'heldAt' IS NOT NULL)
      UNION ALL
      SELECT attributes->>'orderId', 'Addendum. It ends the findings, and may overturn the impression.'
      FROM gantry_mirror WHERE sk LIKE 'REPORT#%' AND attributes->>'addendumBytes' IS NOT NULL;
    """
}
