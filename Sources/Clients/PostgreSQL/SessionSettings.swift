/// What every statement relies on, whatever server, database and role say.
package enum SessionSettings {
  package static let lockTimeoutMs: Int = 20_000

  /// A paused sink must not hold its lease's row for longer than `idle_in_transaction_session_timeout`.
  private static let values: [(String, String)] = [
    ("idle_in_transaction_session_timeout", "5s"), ("lock_timeout", String(lockTimeoutMs)), ("TimeZone", "UTC"),
    ("DateStyle", "ISO, YMD"), ("bytea_output", "hex"), ("synchronous_commit", "on"),
    ("standard_conforming_strings", "on"), ("extra_float_digits", "1"),
    ("default_transaction_isolation", "read committed"),
  ]

  /// For as long as the connection lasts, if the server's process has the number that the connection was told. A pooler
  /// tells another one; what was set for its connection would reach other clients. The answer says whether it was set.
  static func session(ofProcess number: Int) -> String {
    let isOwn = "pg_backend_pid() = \(number)"
    return "SELECT \(isOwn), CASE WHEN \(isOwn) THEN (\(calls(isLocal: false))) IS NOT NULL END"
  }

  /// For one transaction, directly behind its BEGIN: the level of isolation has to be set before anything is read. It stays
  /// as it is where BEGIN names one.
  static func transaction(_ begin: Statement) -> [Statement] {
    begin.sql == Statement.begin.sql ? [Statement("SET TRANSACTION ISOLATION LEVEL READ COMMITTED"), local] : [local]
  }

  private static let local = Statement("SELECT \(calls(isLocal: true))")

  private static func calls(isLocal: Bool) -> String {
    values.map { "set_config('\($0.0)', '\($0.1)', \(isLocal))" }.joined(separator: " || ")
  }
}
