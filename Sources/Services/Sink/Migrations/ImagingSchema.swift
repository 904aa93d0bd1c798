/// What received images say. Only `imaging_match` names a patient, so a merge or an assignment changes one row.
///
/// There are no foreign keys and no lengths: a dose must not vanish because its order is parked or a text is long.
enum ImagingSchema {
  static let tableNames: Set = ["imaging_study", "imaging_match", "imaging_dose", "imaging_contrast"]

  /// A table of the user's own with one of these names stops the migration, and is left alone.
  static let tables = """
    CREATE TABLE imaging_study (
      study_id text PRIMARY KEY, study_uid text, accession_number text, study_date date, description text,
      match_status text, series_count bigint, instance_count bigint
    );
    CREATE TABLE imaging_match (study_id text PRIMARY KEY, patient_id text NOT NULL, order_id text, accession_number text);
    CREATE TABLE imaging_dose (
      dose_id text PRIMARY KEY, study_id text NOT NULL, event_uid text NOT NULL, kind text NOT NULL,
      event_date date, event_time text, device text, protocol text, target_region text, event_type text,
      phantom text, laterality text, dlp_mgy_cm numeric, ctdivol_mgy numeric, dap_gy_cm2 numeric, agd_mgy numeric,
      report_uid text, reported_at text COLLATE "C", problem text
    );
    CREATE TABLE imaging_contrast (
      study_id text PRIMARY KEY, agent text, agent_code text, route text, volume_ml numeric,
      concentration_mg_ml numeric, agents jsonb, review_reason text
    );
    CREATE INDEX ON imaging_study (study_uid);
    CREATE INDEX ON imaging_match (patient_id);
    CREATE INDEX ON imaging_match (order_id);
    CREATE INDEX ON imaging_dose (study_id);
    CREATE INDEX ON imaging_dose (event_uid);
    """

  /// A scanner may split one examination, with one injection, into several studies and orders.
  static let contrastView = """
    CREATE VIEW proposed_contrast_charge AS
      SELECT study_id, s.study_uid, m.patient_id, m.order_id,
        CASE WHEN m.order_id IS NULL THEN s.accession_number ELSE m.accession_number END AS accession_number,
        s.study_date AS service_date,
        c.agent, c.agent_code, c.route, c.volume_ml, c.concentration_mg_ml, c.agents,
        CASE reason WHEN '' THEN 'PROPOSED' ELSE 'REVIEW' END AS status, nullif(reason, '') AS review_reason
      FROM imaging_contrast c LEFT JOIN imaging_study s USING (study_id) LEFT JOIN imaging_match m USING (study_id),
        concat_ws('; ', c.review_reason, CASE
          WHEN m.order_id IS NULL THEN 'the study has no order'
          WHEN (SELECT order_status FROM radiology_order o WHERE o.order_id = m.order_id) = 'CANCELLED'
          THEN 'the order is cancelled'
          WHEN EXISTS (
            SELECT 1 FROM imaging_match o JOIN imaging_contrast USING (study_id)
            WHERE o.order_id = m.order_id AND o.study_id <> m.study_id)
          THEN 'another study of the order has contrast'
          WHEN EXISTS (
            SELECT 1 FROM imaging_match o JOIN imaging_contrast k USING (study_id) JOIN imaging_study t USING (study_id)
            WHERE o.patient_id = m.patient_id AND o.study_id <> m.study_id AND t.study_date = s.study_date
              AND upper(k.agent) = upper(c.agent))
          THEN 'another study of that day has this agent' END) AS reason
      WHERE s.match_status IS DISTINCT FROM 'DISMISSED';
    """
}
