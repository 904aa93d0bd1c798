internal import Bytes

/// Why PostgreSQL, or the way to it, refused something.
struct PostgresError: Error, Equatable, Sendable, CustomStringConvertible {
  enum Kind: Equatable, Sendable {
    case noLibrary
    /// No connection, or it broke: what was under way may have been committed.
    case connection
    /// The server answered with an error.
    case server
    /// A connection URL that cannot be used.
    case settings
  }

  var kind: Kind
  /// Five characters (PostgreSQL's appendix A); empty where the server said nothing.
  var sqlState = ""
  /// The server's own words, which may quote an item's values: for code to look at, and not for people.
  var message: String
  var table = ""
  var column = ""
  var constraint = ""
  /// Whether it comes from a `RAISE` of PL/pgSQL. Its author chose the code, which then says nothing about the server.
  var isRaised: Bool = false
  /// Whether it arose in a procedural function, which may have put values into the text of a statement.
  var isInFunction: Bool = false

  /// On one line, and without values of items.
  var description: String { "PostgreSQL: \(account)".printable }

  /// What happened and where, without values of items.
  var account: String {
    guard !mayQuoteData else { return "\(refusal) (\(places.joined(separator: ", ")))" }
    if isInFunction, !isPassing { return "a function or trigger failed; see the server's log (SQLSTATE \(sqlState))" }
    return sqlState.isEmpty ? message : "\(message) (SQLSTATE \(sqlState))"
  }

  /// The transaction met another one; the same again will do.
  var isSerializationFailure: Bool { sqlState == "40001" || sqlState == "40P01" }

  /// The connection is of no more use. 57P01 to 57P05: the server ended it; 25P03: it was idle in a transaction;
  /// 25006: the server takes no writes any more, so another one may have taken its place.
  var isConnectionLost: Bool {
    guard !isRaised else { return false }
    return kind == .connection || sqlState.hasPrefix("08") || sqlState.hasPrefix("57P")
      || ["25P03", "25006"].contains(sqlState)
  }

  /// It says nothing of what was sent: the connection, the server or others were in the way. Classes 40 (transactions that
  /// met), 53 (resources), 55 (locks), 57 (an operator) and 58 (the system).
  var isPassing: Bool {
    isConnectionLost || !isRaised && ["40", "53", "55", "57", "58"].contains(String(sqlState.prefix(2)))
  }

  /// Servers answer, but none of them takes writes (the words of libpq 15).
  var isWithoutPrimary: Bool { kind == .connection && message.contains("session is read-only") }

  /// What was sent is refused for what it says: by its type, a constraint, a limit such as an index row's (54000), or a
  /// trigger, whose exceptions may have any code.
  var isAboutData: Bool { mayQuoteData || sqlState.hasPrefix("54") }

  var isForeignKeyViolation: Bool { sqlState == "23503" }

  /// Class 42 without rights: the schema is not what the mapping says, and time alone does not mend it.
  var isAboutSchema: Bool { sqlState.hasPrefix("42") }
}
