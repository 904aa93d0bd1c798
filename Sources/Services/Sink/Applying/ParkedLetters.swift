internal import PostgreSQL

/// Dead letters of parked rows that PostgreSQL refuses. Such a letter has no image: its `id` and `changed_at` are the
/// `id` and `parked_at` of the row in `gantry_parked`. The item keeps its claim to the row.
enum ParkedLetters {
  /// What they are filed under.
  static let streamName: String = "parked"

  /// The row was placed, deleted or parked anew.
  static let deleteOutdated: String = """
    DELETE FROM gantry_dead_letters d WHERE d.stream = '\(streamName)'
      AND NOT EXISTS (SELECT 1 FROM gantry_parked p WHERE p.id = d.id AND p.parked_at = d.changed_at)
    """

  /// A row that somebody else wrote has no item, so its letter has empty keys.
  static func insert(_ id: [UInt8], parkedAt: String, table: String, _ refusal: PostgresError) -> Statement {
    Statement(
      """
      INSERT INTO gantry_dead_letters
        (id, table_name, stream, shard, sequence_number, pk, sk, event, target_table, reason, changed_at, sql_state, retry_at)
      SELECT p.id, $3, '\(streamName)', encode(p.id, 'hex'), COALESCE(m.sequence_number, 0), COALESCE(m.pk, ''),
        COALESCE(m.sk, ''), 'INSERT', p.target_table, $4, p.parked_at, $5, \(LetterStatements.retryTime(attempts: "0"))
      FROM gantry_parked p LEFT JOIN gantry_mirror m ON \(RowDigest.owns("m", "p"))
      WHERE p.id = $1 AND p.parked_at = $2::timestamptz ON CONFLICT DO NOTHING
      """, [.bytes(id), .text(parkedAt), .text(table), .text(refusal.letterReason), .text(refusal.sqlState)])
  }
}
