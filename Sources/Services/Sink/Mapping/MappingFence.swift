internal import PostgreSQL

/// The mapping that a sink works with. The sink may write only while the database has the same one: otherwise it would
/// use up changes that the new mapping needs.
package struct MappingFence: Sendable {
  /// The mirrored table.
  package let table: String
  package let text: String

  package init(table: String, text: String) {
    self.table = table
    self.text = text
  }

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
