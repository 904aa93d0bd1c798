/// Lets other programs write the sink's `billing_ledger_audit`, with patient, encounter and time as their key.
enum AuditSchema {
  static let sharing = uniqueKey + recorder

  /// An audit table of the user's own stays as it is. In the sink's table, a row that shares its key with an earlier one
  /// moves to the next free microsecond. The rows of other programs have no `table_name`.
  private static let uniqueKey = """
    DO $$ BEGIN
    IF (SELECT count(*) FROM pg_attribute
        WHERE attrelid = to_regclass('billing_ledger_audit') AND attname IN ('event_id', 'table_name')) = 2 THEN
      ALTER TABLE billing_ledger_audit
        ALTER table_name SET DEFAULT '', ALTER event_id SET DEFAULT uuid_send(gen_random_uuid());
      UPDATE billing_ledger_audit SET patient_id = \(indexable("patient_id")), encounter_id = \(indexable("encounter_id"))
        WHERE greatest(octet_length(patient_id), octet_length(encounter_id)) > \(idBytesMax);
      WITH numbered AS (
        SELECT event_id, patient_id, encounter_id, changed_at, interval '1 microsecond' * row_number() OVER (
          PARTITION BY patient_id, encounter_id ORDER BY changed_at, recorded_at, ctid) AS place
        FROM billing_ledger_audit),
      spread AS (
        SELECT event_id, place + max(changed_at - place) OVER (PARTITION BY patient_id, encounter_id ORDER BY place) AS moment
        FROM numbered)
      UPDATE billing_ledger_audit a SET changed_at = s.moment FROM spread s
        WHERE a.event_id = s.event_id AND a.changed_at <> s.moment;
      ALTER TABLE billing_ledger_audit ADD UNIQUE (patient_id, encounter_id, changed_at);
      DROP INDEX IF EXISTS billing_ledger_audit_patient;
    END IF; END $$;

    """

  /// Returns the ids of the changes that were new. A change whose key is taken may be known already, or another program
  /// may have written it first. Otherwise it moves behind the rows of its time. One statement could not do that safely,
  /// because other transactions take keys meanwhile.
  private static let recorder = """
    CREATE OR REPLACE FUNCTION gantry_record_audit(text[], text[], text[], text[], timestamptz[], bytea[], source text)
    RETURNS SETOF bytea LANGUAGE plpgsql AS $$
    DECLARE told record; moment timestamptz; reach interval;
    BEGIN
      <<changes>>
      FOR told IN SELECT \(indexable("a")) AS patient, \(indexable("b")) AS encounter, c AS before, d AS after, e AS at, f AS id
        FROM unnest($1, $2, $3, $4, $5, $6) AS v(a, b, c, d, e, f)
      LOOP
        moment := told.at;
        reach := interval '1 millisecond';
        LOOP
          INSERT INTO billing_ledger_audit (patient_id, encounter_id, old_status, new_status, changed_at, event_id, table_name)
            VALUES (told.patient, told.encounter, told.before, told.after, moment, told.id, source) ON CONFLICT DO NOTHING;
          EXIT WHEN FOUND;
          CONTINUE changes WHEN EXISTS (SELECT FROM billing_ledger_audit WHERE event_id = told.id);
          UPDATE billing_ledger_audit SET event_id = told.id, table_name = source
            WHERE (patient_id, encounter_id, changed_at) = (told.patient, told.encounter, told.at)
              AND (old_status, new_status, table_name) = (told.before, told.after, '');
          EXIT WHEN FOUND;
          SELECT changed_at + interval '1 microsecond' INTO moment FROM billing_ledger_audit
            WHERE patient_id = told.patient AND encounter_id = told.encounter
              AND changed_at >= moment AND changed_at < moment + reach
            ORDER BY changed_at DESC LIMIT 1;
          IF moment IS NULL THEN
            RAISE unique_violation USING MESSAGE = 'another key of the audit table refuses the row';
          END IF;
          reach := least(2 * reach, interval '1 second');
        END LOOP;
        RETURN NEXT told.id;
      END LOOP;
    END $$;
    """

  /// Two ids and a time must fit an index row of 2,704 bytes.
  private static let idBytesMax = 1_300

  /// A longer id keeps its start, and a digest tells it from others.
  private static func indexable(_ id: String) -> String {
    """
    CASE WHEN octet_length(\(id)) > \(idBytesMax) \
    THEN left(\(id), 256) || '#' || encode(sha256(convert_to(\(id), 'UTF8')), 'hex') ELSE \(id) END
    """
  }
}
