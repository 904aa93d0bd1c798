internal import PostgreSQL

extension Connection {
  func hasTable(_ name: String) throws -> Bool {
    try !query("SELECT to_regclass($1)", [.text(Identifier.quoted(name))]).isNull(0, 0)
  }

  /// - Parameter source: the SQL that follows `FROM`.
  func rowCount(_ source: String, _ parameters: [Parameter] = []) throws -> Int {
    try query("SELECT count(*) FROM \(source)", parameters).integer(0, 0)!
  }
}
