internal import Bytes

/// Why PostgreSQL, or the way to it, refused something.
package struct PostgresError: Error, Equatable, Sendable, CustomStringConvertible {
  package enum Kind: Equatable, Sendable {
    case noLibrary
    /// No connection, or it broke: what was under way may have been committed.
    case connection
    /// The server answered with an error.
    case server
    /// A connection URL that cannot be used.
    case settings
  }

  package var kind: Kind
  /// Five characters (PostgreSQL's appendix A); empty where the server said nothing.
  package var sqlState: String
  /// The server's own words, which may quote an item's values: for code to look at, and not for people.
  package var message: String
  package var table: String
  package var column: String
  package var constraint: String
  /// Whether it comes from a `RAISE` of PL/pgSQL. Its author chose the code, which then says nothing about the server.
  package var isRaised: Bool
  /// Whether it arose in a procedural function, which may have put values into the text of a statement.
  var isInFunction: Bool

  package init(
    kind: Kind, sqlState: String = "", message: String, table: String = "", column: String = "",
    constraint: String = "", isRaised: Bool = false, isInFunction: Bool = false
  ) {
    self.kind = kind
    self.sqlState = sqlState
    self.message = message
    self.table = table
    self.column = column
    self.constraint = constraint
    self.isRaised = isRaised
    self.isInFunction = isInFunction
  }

  /// On one line, and without values of items.
  package var description: String { "PostgreSQL: \(account)".printable }

  /// What happened and where, without values of items.
  package var account: String {
    guard !mayQuoteData else { return "\(refusal) (\(places.joined(separator: ", ")))" }
    if isInFunction, !isPassing { return "a function or trigger failed; see the server's log (SQLSTATE \(sqlState))" }
    return sqlState.isEmpty ? message : "\(message) (SQLSTATE \(sqlState))"
  }

  /// The transaction met another one; the same again will do.
  package var isSerializationFailure: Bool { sqlState == "40001" || sqlState == "40P01" }

  /// The connection is of no more use. 57P01 to 57P05: the server ended it; 25P03: it was idle in a transaction;
  /// 25006: the server takes no writes any more, so another one may have taken its place.
  package var isConnectionLost: Bool {
    guard !isRaised else { return false }
    return kind == .connection || sqlState.hasPrefix("08") || sqlState.hasPrefix("57P")
      || ["25P03", "25006"].contains(sqlState)
  }

  /// It says nothing of what was sent: the connection, the server or others were in the way. Classes 40 (transactions that
  /// met), 53 (resources), 55 (locks), 57 (an operator) and 58 (the system).
  package var isPassing: Bool {
    isConnectionLost || !isRaised && ["40", "53", "55", "57", "58"].contains(String(sqlState.prefix(2)))
  }

  /// Servers answer, but none of them takes writes (the words of libpq 15).
  package var isWithoutPrimary: Bool { kind == .connection && message.contains("session is read-only") }

  /// What was sent is refused for what it says: by its type, a constraint, a limit such as an index row's (54000), or a
  /// trigger, whose exceptions may have any code.
  package var isAboutData: Bool { mayQuoteData || sqlState.hasPrefix("54") }

  package var isForeignKeyViolation: Bool { sqlState == "23503" }

  /// Class 42 without rights: the schema is not what the mapping says, and time alone does not mend it.
  package var isAboutSchema: Bool { sqlState.hasPrefix("42") }
}
