internal import PostgreSQL

extension PostgresError {
  /// Whether what was refused may be taken later although nothing about it changes: a value is free again (23505, 23P01),
  /// a row has come or gone (23503, 23001), or a trigger that looks at other rows thinks better of it (P0001).
  /// A trigger may also ask for another try by the codes of conflicts and locks (40001, 40P01, 55P03).
  static func isPassing(_ sqlState: String) -> Bool {
    ["23505", "23P01", "23503", "23001", "P0001", "40001", "40P01", "55P03"].contains(sqlState)
  }

  /// Why a record became a dead letter.
  var letterReason: String { "refused by PostgreSQL: \(account)" }
}
