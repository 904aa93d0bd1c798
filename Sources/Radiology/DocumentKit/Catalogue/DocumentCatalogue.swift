package import Client
internal import Items
internal import OS
internal import Tables

/// The table in which a service lists what it stores. All its reads are strong.
package struct DocumentCatalogue: Sendable {
  /// Other writers won again and again.
  package struct Contention: Error {
    package init() {}
  }

  static let format = "1"
  private static let roundsMax = 30
  private static let attemptsMax = 8

  private let items: TableClient

  package init(_ client: DynamoClient, table: String) { items = TableClient(table, client) }

  package var table: String { items.name }

  var client: DynamoClient { items.client }

  /// Its `CreateTable` request.
  package static func definition(of table: String) -> String {
    """
    {"TableName": \(JSONValue.text(table).compact), "BillingMode": "PAY_PER_REQUEST", "DeletionProtectionEnabled": true,
     "AttributeDefinitions": [{"AttributeName": "PK", "AttributeType": "S"}, {"AttributeName": "SK", "AttributeType": "S"}],
     "KeySchema": [{"AttributeName": "PK", "KeyType": "HASH"}, {"AttributeName": "SK", "KeyType": "RANGE"}]}
    """
  }

  package func get<Value>(_ name: String, in shelf: Shelf<Value>) async throws -> Shelf<Value>.Row? {
    try await Self.outwaitingTransactions { try await items.get(shelf.key(name)) }.map(shelf.row)
  }

  /// Rows in the order of their names' bytes. `last` is nil at the end. The shelf must have no prefix.
  package func page<Value>(
    of shelf: Shelf<Value>, from start: String = "", isIncluded: Bool = false, limit: Int
  ) async throws -> (rows: [Shelf<Value>.Row], last: String?) {
    var read: TableRead =
      start.isEmpty
      ? .query("PK = :p", [":p": .text(shelf.partition)])
      : .query("PK = :p AND SK \(isIncluded ? ">=" : ">") :s", [":p": .text(shelf.partition), ":s": .text(start)])
    read.limit = limit
    let page = try await page(read, after: nil)
    return (try page.items.map(shelf.row), page.next?.string(named: "SK"))
  }

  func page(_ read: TableRead, after start: AttributeMap?) async throws -> ItemPage {
    try await Self.outwaitingTransactions { try await items.page(read, after: start) }
  }

  /// - Parameter end: the visit stops before this name, which is ASCII.
  package func visit<Value>(
    _ shelf: Shelf<Value>, before end: String? = nil, _ body: (Shelf<Value>.Row) async throws -> Void
  ) async throws {
    for try await row in ShelfCursor(shelf, in: self) {
      if let end, row.name >= end { return }
      try await body(row)
    }
  }

  package func all<Value>(_ shelf: Shelf<Value>) async throws -> [Shelf<Value>.Row] {
    var rows: [Shelf<Value>.Row] = []
    try await visit(shelf) { rows.append($0) }
    return rows
  }

  /// Writes without a condition. A repeated request may write the row again much later.
  package func put<Value>(_ row: Shelf<Value>.Row) async throws {
    try await Self.outwaitingTransactions { try await items.put(row.item) }
  }

  /// Makes all changes or none. Returns false if a row has changed. If it throws, the outcome is unknown.
  ///
  /// - Parameter usesToken: without one it is cheaper, but may return false although it made the changes.
  package func commit(_ changes: [CatalogueChange], usesToken: Bool = true) async throws -> Bool {
    let token = usesToken ? DocumentContent.newID() : nil
    do {
      try await Self.outwaitingTransactions { try await items.transact(changes.map(\.action), token: token) }
      return true
    } catch let error as CallError where error.isFalseCondition {
      return false
    }
  }

  /// Repeats reads and their commit until `round` returns true.
  package static func retrying(_ round: () async throws -> Bool) async throws {
    for number in 1...roundsMax {
      if try await round() { return }
      try await TaskTimer.sleep(for: .milliseconds(Int.random(in: 0...10 * number)))
    }
    throw Contention()
  }

  /// Waits until the table is active, and then until `rest` succeeds.
  package func prepare(
    creating isCreating: Bool, warn: (_ reason: String) -> Void, then rest: () async throws -> Void = {}
  ) async throws {
    for attempt in 1... {
      var reason = "the table \(table) is not active"
      do {
        let status = try await client.tableStatus(table)
        if status == "ACTIVE" || status == "UPDATING" { return try await rest() }
        if isCreating {
          try await client.createTable(named: table, request: Array(Self.definition(of: table).utf8))
          return try await rest()
        }
      } catch {
        reason = "\(error)"
      }
      if attempt % 300 == 10 { warn(reason) }
      try await TaskTimer.sleep(for: .milliseconds(200))
    }
  }

  /// Whether the table has a backup from before this time.
  package func hasBackup(beforeMs: Int) async throws -> Bool {
    let bound = JSONValue.integer(beforeMs / 1_000 + 1)
    let request = JSONValue.members([
      "TimeRangeUpperBound": bound, "BackupType": .text("ALL"), "TableName": .text(table),
    ])
    let answer = try JSONValue(parsing: try await client.call("ListBackups", body: request.serialized))
    return answer["BackupSummaries"]?.elements?.isEmpty == false || answer["LastEvaluatedBackupArn"] != nil
  }

  /// Repeats a call that met another transaction. The client retries all other passing failures.
  private static func outwaitingTransactions<Answer>(_ call: () async throws -> Answer) async throws -> Answer {
    for attempt in 1..<attemptsMax {
      do {
        return try await call()
      } catch let error as CallError where error.code?.hasPrefix("Transaction") == true && !error.isFalseCondition {
        try await TaskTimer.sleep(for: .milliseconds(Int.random(in: 1...10 << attempt)))
      }
    }
    return try await call()
  }
}
