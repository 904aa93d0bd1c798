extension LetterStatements {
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
