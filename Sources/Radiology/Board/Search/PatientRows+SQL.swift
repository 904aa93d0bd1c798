internal import Sink

extension PatientRows {
  /// An erasure leaves a blank row `p` for the ledger to refer to.
  private static let isKept = "p.mrn IS DISTINCT FROM 'erased-' || left(md5(p.patient_id::text), 13)"

  /// Takes the search text. Whole numbers come before parts of names. Only a text with a digit reads all items.
  static let matching = """
    WITH words AS (
      SELECT array_remove(regexp_split_to_array(\(folded("$1::text")), '[[:space:],]+'), '') AS words
    ), numbered AS (
      SELECT mapped_table, mapped_key FROM gantry_mirror WHERE $1 ~ '[0-9]' AND table_name = $2
        AND attributes->>'closedCopyOf' IS NULL
        AND CASE mapped_table WHEN 'patient' THEN lower($1) = lower(attributes->>'recordNumber')
          WHEN 'radiology_order' THEN lower($1) IN (lower(attributes->>'accessionNumber'),
            lower(attributes->>'placerNumber'), lower(attributes->>'fillerNumber')) END
    ), found AS (
      SELECT mapped_key AS id, 0 AS rank FROM numbered WHERE mapped_table = 'patient'
      UNION ALL SELECT patient_id::text, 0 FROM radiology_order
        WHERE order_id::text = ANY(ARRAY(SELECT mapped_key FROM numbered WHERE mapped_table <> 'patient') || $1)
      UNION ALL SELECT patient_id::text, (lower(mrn) <> lower($1))::int FROM words, (
        SELECT patient_id, mrn, \(folded("concat_ws(' ', last_name, first_name, mrn, date_of_birth)"))
          || coalesce(CASE WHEN $1 ~ '[0-9]{8}|[./][0-9]{4}'
            THEN to_char(date_of_birth::date, ' YYYYMMDD DD.MM.YYYY MM/DD/YYYY DD/MM/YYYY') END, '') AS line
        FROM patient OFFSET 0) p
      WHERE strpos(line, words[1]) > 0 AND NOT EXISTS (SELECT FROM unnest(words) word WHERE strpos(line, word) = 0)
    )
    SELECT f.id FROM found f JOIN patient p ON p.patient_id::text = f.id WHERE \(isKept)
    GROUP BY f.id, last_name, first_name ORDER BY min(f.rank), last_name, first_name, f.id
    LIMIT \(BoardLimits.foundPatientsMax + 1)
    """

  /// Takes ids as a JSON array.
  static let describing = """
    SELECT json_strip_nulls(json_build_object(
      'id', p.patient_id::text, 'mrn', p.mrn, 'recordNumber', i.attributes->>'recordNumber', 'firstName', p.first_name,
      'lastName', p.last_name, 'dateOfBirth', p.date_of_birth, 'gender', p.gender,
      'mergedInto', i.attributes->>'mergedInto', 'orders', ARRAY(
        SELECT json_build_object(
          'orderId', o.order_id::text, 'orderStatus', o.order_status, 'accessionNumber', i.attributes->>'accessionNumber',
          'procedureCode', o.procedure_code, 'procedureDescription', o.procedure_description, 'priority', o.priority,
          'createdAt', o.created_at, 'scheduledDatetime', o.scheduled_datetime, 'heldAt', i.attributes->>'heldAt')
        FROM radiology_order o \(item(of: "radiology_order", "o.order_id"))
        WHERE o.patient_id = p.patient_id AND i.attributes->>'closedCopyOf' IS NULL
        ORDER BY o.created_at DESC, o.order_id LIMIT \(BoardLimits.foundOrdersMax + 1))))
    FROM patient p \(item(of: "patient", "p.patient_id"))
    WHERE p.patient_id::text = ANY(ARRAY(SELECT json_array_elements_text($1::json))) AND \(isKept)
    """

  private static func item(of table: String, _ key: String) -> String {
    """
    LEFT JOIN LATERAL (SELECT attributes FROM gantry_mirror WHERE mapped_key IS NOT NULL
      AND \(RowDigest.sql("mapped_table", "mapped_key")) = \(RowDigest.sql("'\(table)'", key)) LIMIT 1) i ON true
    """
  }

  /// Without case and accents, as the page's own filter. ASCII takes a shorter way.
  private static func folded(_ text: String) -> String {
    let bare = #"lower(regexp_replace(normalize(\#(text), NFKD), '[\u0300-\u036f]', '', 'g'))"#
    let plain = [("ß", "ss"), ("þ", "th"), ("æ", "ae"), ("œ", "oe")]
      .reduce("translate(\(bare), 'øłđðıħŧς’', 'olddihtσ''')") { "replace(\($0), '\($1.0)', '\($1.1)')" }
    return "CASE WHEN octet_length(\(text)) = length(\(text)) THEN lower(\(text)) ELSE \(plain) END"
  }
}
