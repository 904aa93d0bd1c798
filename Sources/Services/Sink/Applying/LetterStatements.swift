internal import Dates
internal import Items
package import PostgreSQL
internal import Streams

extension DeadLetter {
  /// Whether the same change may be taken later: other rows were in its way, and not what it says.
  package var isPassing: Bool { PostgresError.isPassing(sqlState) }
}

package enum LetterStatements {
  /// When a letter is tried again: after a second, then after twice as long each time, and at least every ten minutes.
  package static func retryTime(attempts: String) -> String {
    "clock_timestamp() + least(power(2, least(\(attempts), 10)), 600) * interval '1 second'"
  }

  /// - Parameters:
  ///   - attempts: how often the same change was tried again before.
  ///   - retries: whether it is tried again whatever refused it.
  package static func insert(
    _ letter: DeadLetter, table: String, stream: String, shard: String, attempts: Int, retries: Bool
  ) -> Statement {
    var shard: String = shard
    // All changes of loads have one number. A later letter must not overwrite that of a refused deletion.
    if letter.sequence == .zero, let key: [UInt8] = letter.abandonedKey, let target: String = letter.targetTable {
      shard = String(decoding: HexText.encode(RowDigest.of(target, key)), as: UTF8.self)
    }
    return Statement(
      """
      INSERT INTO gantry_dead_letters
        (id, table_name, stream, shard, sequence_number, pk, sk, event, target_table, reason, image, changed_at,
        target_key, sql_state, attempts, retry_at)
      VALUES ($1, $2, $3, $4, $5::numeric, convert_from($6, 'UTF8'), convert_from($7, 'UTF8'), $8, $9, $10, $11,
        $12::timestamptz, convert_from($13, 'UTF8'), $14, $15,
        \(letter.isPassing || retries ? retryTime(attempts: "$15") : "NULL"))
      ON CONFLICT (stream, shard, sequence_number, item_key) DO UPDATE SET reason = EXCLUDED.reason,
        target_table = EXCLUDED.target_table, target_key = EXCLUDED.target_key, sql_state = EXCLUDED.sql_state,
        retry_at = EXCLUDED.retry_at, event = EXCLUDED.event, image = EXCLUDED.image,
        changed_at = EXCLUDED.changed_at, died_at = clock_timestamp()
      """,
      [
        letter.identity.map { .bytes($0.id) } ?? .null, .text(table), .text(stream), .text(shard),
        .text(letter.sequence.description), .bytes(letter.identity?.pk ?? []), .bytes(letter.identity?.sk ?? []),
        .text(letter.event.rawValue), .optional(letter.targetTable),
        .text(String(decoding: PostgresText.escaped(Array(letter.reason.utf8)), as: UTF8.self)),
        letter.image.map { .bytes(EncodedItem($0).bytes) } ?? .null, .text(letter.changedAt.description),
        letter.abandonedKey.map { .bytes($0) } ?? .null, .text(letter.sqlState), .integer(attempts),
      ])
  }

  /// The item has been applied since. A row that it left behind earlier still has to go, so that letter stays.
  package static func delete(_ ids: [[UInt8]]) -> Statement {
    Statement(
      "DELETE FROM gantry_dead_letters WHERE id = ANY($1) AND target_key IS NULL", [.array(ArrayColumn(.bytea, ids))])
  }

  /// These rows have items again.
  static func deleteAbandoned(_ names: [RowName], _ schema: TargetSchema) -> Statement {
    Statement(
      "DELETE FROM gantry_dead_letters WHERE \(RowDigest.sql("target_table", "target_key")) = ANY($1)",
      [.array(OwnerStatements.digests(names, schema))])
  }

  /// The reason of a deletion that would set off an `ON DELETE` action. It is stored.
  static let mayHaveMoved = "the ON DELETE action waits, because the item may have moved"

  /// SQL for whether a letter of the table `$1` may be tried. The shards of one transaction commit some time apart.
  static let isReady =
    "(reason <> '\(mayHaveMoved)' OR \(ShardTable.havePassed("died_at + interval '10 seconds'", table: "$1")))"

  /// Every letter of a table is due: what refused it may be no more.
  static let retryAll = """
    UPDATE gantry_dead_letters SET retry_at = clock_timestamp(), attempts = 0
    WHERE table_name = $1 AND (image IS NOT NULL OR target_key IS NOT NULL OR stream = '\(ParkedLetters.streamName)')
    """

  /// A letter was tried again and refused once more.
  static func postpone(_ letter: Int, _ refusal: PostgresError) -> Statement {
    let time = PostgresError.isPassing(refusal.sqlState) ? retryTime(attempts: "attempts + 1") : "NULL"
    return Statement(
      """
      UPDATE gantry_dead_letters SET reason = $2, sql_state = $3, attempts = attempts + 1, retry_at = \(time)
      WHERE letter_id = $1
      """, [.integer(letter), .text(refusal.letterReason), .text(refusal.sqlState)])
  }
}
