/// The views over `imaging_dose`, which has a row for each study that reports an event.
enum DoseViews {
  static let all = [events, byPatient, byProtocol, outliers].joined(separator: "\n")

  /// Keeps one row of each event. The patient comes from a join, so that a query for one patient uses the indexes.
  private static let events = """
    CREATE VIEW dose_event AS
      SELECT d.event_uid, d.study_id, s.study_uid, m.patient_id, m.order_id, s.match_status, d.kind, d.event_date,
        d.event_time, d.device, coalesce(d.protocol, '') AS protocol, coalesce(d.target_region, '') AS target_region,
        coalesce(d.event_type, '') AS event_type, coalesce(d.phantom, '') AS phantom, d.laterality,
        d.dlp_mgy_cm, d.ctdivol_mgy, d.dap_gy_cm2, d.agd_mgy,
        CASE d.kind WHEN 'CT' THEN d.dlp_mgy_cm WHEN 'MAMMOGRAPHY' THEN d.agd_mgy ELSE d.dap_gy_cm2 END AS dose,
        CASE d.kind WHEN 'CT' THEN 'mGy.cm' WHEN 'MAMMOGRAPHY' THEN 'mGy' WHEN 'PROJECTION' THEN 'Gy.cm2' END AS unit,
        d.report_uid, nullif(concat_ws('; ', d.problem,
          CASE WHEN copies.patients_differ THEN 'the event is in studies of different patients' END,
          CASE WHEN copies.doses_differ THEN 'another study reports a different dose' END), '') AS problem
      FROM imaging_dose d
      CROSS JOIN LATERAL (
        SELECT (array_agg(o.dose_id ORDER BY
            p.patient_id IS NULL, num_nulls(o.dlp_mgy_cm, o.dap_gy_cm2, o.agd_mgy), o.reported_at DESC, o.study_id))[1]
            AS chosen,
          min(p.patient_id) <> max(p.patient_id) AS patients_differ,
          bool_or((o.dlp_mgy_cm, o.dap_gy_cm2, o.agd_mgy) IS DISTINCT FROM (d.dlp_mgy_cm, d.dap_gy_cm2, d.agd_mgy))
            AS doses_differ
        FROM imaging_dose o LEFT JOIN imaging_match p USING (study_id) WHERE o.event_uid = d.event_uid) copies
      LEFT JOIN imaging_study s ON s.study_id = d.study_id
      LEFT JOIN imaging_match m ON m.study_id = d.study_id AND NOT copies.patients_differ
      WHERE d.dose_id = copies.chosen;
    """

  private static let byPatient = """
    CREATE VIEW dose_by_patient AS
      SELECT patient_id, count(DISTINCT study_id) AS studies, count(*) FILTER (WHERE kind <> 'REPORT') AS events,
        sum(dlp_mgy_cm) AS dlp_mgy_cm,
        sum(dlp_mgy_cm) FILTER (WHERE phantom = 'HEAD') AS head_dlp_mgy_cm,
        sum(dlp_mgy_cm) FILTER (WHERE phantom = 'BODY') AS body_dlp_mgy_cm,
        sum(dap_gy_cm2) AS dap_gy_cm2, sum(agd_mgy) AS agd_mgy,
        sum(agd_mgy) FILTER (WHERE laterality = 'LEFT') AS left_agd_mgy,
        sum(agd_mgy) FILTER (WHERE laterality = 'RIGHT') AS right_agd_mgy,
        count(problem) AS problems, min(event_date) AS first_date, max(event_date) AS last_date
      FROM dose_event GROUP BY patient_id;
    """

  /// Tukey's outer fence. A protocol with fixed settings has no spread, so the median also sets a floor.
  private static let byProtocol = """
    CREATE VIEW dose_by_protocol AS
      WITH spread AS (
        SELECT protocol, target_region, event_type, phantom, unit, count(*) AS events, array_agg(dose) AS doses,
          percentile_cont(ARRAY[0.25, 0.5, 0.75]) WITHIN GROUP (ORDER BY dose)::numeric[] AS q, max(dose) AS maximum,
          percentile_cont(0.5) WITHIN GROUP (ORDER BY ctdivol_mgy)::numeric AS median_ctdivol_mgy
        FROM dose_event WHERE dose > 0 AND match_status IS DISTINCT FROM 'DISMISSED'
        GROUP BY protocol, target_region, event_type, phantom, unit)
      SELECT protocol, target_region, event_type, phantom, unit, events, q[1] AS first_quartile, q[2] AS median,
        q[3] AS third_quartile, maximum, median_ctdivol_mgy, outlier_above,
        (SELECT count(*) FROM unnest(doses) dose WHERE dose > outlier_above) AS outliers
      FROM spread, LATERAL (
        SELECT CASE WHEN events >= 10 THEN greatest(q[3] + 3 * (q[3] - q[1]), 1.5 * q[2]) END AS outlier_above) fence;
    """

  private static let outliers = """
    CREATE VIEW dose_outlier AS
      WITH p AS MATERIALIZED (SELECT * FROM dose_by_protocol WHERE outliers > 0)
      SELECT e.*, p.median, p.outlier_above
      FROM dose_event e JOIN p USING (protocol, target_region, event_type, phantom, unit)
      WHERE e.dose > p.outlier_above AND e.match_status IS DISTINCT FROM 'DISMISSED';
    """
}
