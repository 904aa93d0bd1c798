extension MappingFence {
  var refusal: SinkError {
    SinkError("another sink of \(table) has started with a different mapping; start this one with that mapping too")
  }

  /// Throws ``refusal`` if the database has another mapping.
  func check(on connection: Connection) throws {
    let others: ResultRows = try connection.query(
      "SELECT 1 FROM gantry_tables WHERE table_name = $1 AND mapping <> $2", [.text(table), .text(text)])
    guard others.count == 0 else { throw refusal }
  }

  /// Checks, and keeps the mapping as it is until the transaction ends.
  func hold(on connection: Connection) throws {
    _ = try connection.pipeline([TableProgress.lock(table, isExclusive: false)])
    try check(on: connection)
  }
}
