/// What is said of refused data. PostgreSQL's own texts quote it (`invalid input syntax for type date: "…"`,
/// `Key (mrn)=(…) already exists`), and an item's values belong into no log, error or status.
extension PostgresError {
  /// Classes of errors (PostgreSQL's appendix A) about connections, transactions, rights, the schema and the server.
  private static let plainClasses: Set<String> = [
    "08", "0A", "25", "26", "28", "34", "3D", "3F", "40", "42", "53", "54", "55", "57", "58", "F0", "XX",
  ]

  /// Errors of every other class are about data, or come from a function or trigger that may say anything.
  var mayQuoteData: Bool { isRaised || kind == .server && !Self.plainClasses.contains(String(sqlState.prefix(2))) }

  package var refusal: String {
    switch sqlState {
    case "23505": "another row has the same value in a unique column"
    case "23502": "a value is missing"
    case "23503": "the row that it refers to is missing"
    case "23001": "other rows may refer to a row that would be parked or deleted"
    case "23514": "a value violates a check constraint"
    case "22001": "a text is too long for its column"
    case "22003": "a number does not fit its column"
    case "22007", "22008": "a text is not a date or time that its column can hold"
    case "22P02", "22018": "a text does not fit its column's type"
    case "22021", "22P05": "a text has a character that the database cannot hold"
    case "54000": "a value is too long for an index"
    default: "the data is refused"
    }
  }

  var places: [String] {
    [("table", table), ("column", column), ("constraint", constraint), ("SQLSTATE", sqlState)]
      .filter { !$0.1.isEmpty }.map { "\($0.0) \($0.1)" }
  }
}
