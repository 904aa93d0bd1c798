package import Catalog
package import Coordinator
package import Messages

/// Whoever carries out what the operations ask for. Confined to one event loop.
package protocol CallTarget: AnyObject {
  /// The newest catalog known.
  var catalog: Catalog { get }
  /// Its version, without a copy of it.
  var catalogVersion: UInt64 { get }
  /// ``Coordinator/foundings``.
  var foundings: Int { get }
  /// True once every shard can be reached.
  var isReady: Bool { get }
  /// ``Coordinator/ageTimeMs(now:)``.
  var ageTimeMs: UInt64? { get }
  /// The tables that the client can list, ascending.
  var tableNames: [String] { get }
  /// The client's dropped tables that still have streams, oldest first.
  var droppedTables: [Table] { get }
  /// The table that the client means by this name.
  func table(named name: String) -> Table?
  /// The name under which the catalog has the client's table of this name.
  func storedName(_ shown: String) -> String
  /// The client's name for a table of the catalog; nil if it belongs to another access key.
  func shownName(_ stored: String) -> String?
  /// The usual size of a table's items. Nil if it is unknown, or if all calls of an operation must come at once.
  func usualItemBytes(of table: TableID) -> Int?
  /// `completion` runs once, on the loop, not before this returns.
  func submit(_ call: Call, _ completion: @escaping (CallOutcome) -> Void)
  func transact(_ transaction: SubmittedTransaction, _ completion: @escaping (CallOutcome) -> Void)
}

extension CallTarget {
  package var catalogVersion: UInt64 { catalog.version }

  package var ageTimeMs: UInt64? { nil }

  package func usualItemBytes(of table: TableID) -> Int? { nil }

  package var tableNames: [String] { catalog.tables.map(\.name) }

  package var droppedTables: [Table] { catalog.droppedTables }

  package func table(named name: String) -> Table? { catalog.table(named: name) }

  package func storedName(_ shown: String) -> String { shown }

  package func shownName(_ stored: String) -> String? { stored }

  package func transact(_ transaction: SubmittedTransaction, _ completion: @escaping (CallOutcome) -> Void) {
    switch transaction {
    case .write(let actions, let token): submit(.transactWrite(actions, token: token), completion)
    case .read(let keys): submit(.transactGet(keys), completion)
    }
  }
}

/// A transaction whose items can still be inspected. A ``Call`` hides them.
package enum SubmittedTransaction {
  case write([TransactionAction], token: ClientToken?)
  case read([RowKey])
}
