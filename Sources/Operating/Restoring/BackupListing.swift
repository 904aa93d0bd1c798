internal import Items

/// What a command prints: `text`, or `json` with `--json`.
package protocol BackupReport: Sendable {
  var text: String { get }
  var json: String { get }
}

package struct ListedBackup: BackupReport {
  package let arn: String
  package let name: String
  let status: String
  let type: String
  let createdAt: BackupTime?
  let expiresAt: BackupTime?
  let sizeBytes: Int

  /// - Parameter details: `BackupDetails` or a `BackupSummary`.
  init(_ details: JSONValue) {
    arn = details["BackupArn"]?.text ?? ""
    name = details["BackupName"]?.text ?? ""
    status = details["BackupStatus"]?.text ?? ""
    type = details["BackupType"]?.text ?? ""
    createdAt = BackupTime(seconds: details["BackupCreationDateTime"]?.double)
    expiresAt = BackupTime(seconds: details["BackupExpiryDateTime"]?.double)
    sizeBytes = details["BackupSizeBytes"]?.integer ?? 0
  }

  var table: String { arn.split(separator: "/").dropFirst().first.map(String.init) ?? "" }

  package var text: String { "The backup \(name) of \(table) is \(status.lowercased()).\n\(arn)" }
  package var json: String { value.indented }

  var value: JSONValue {
    .members([
      "table": .text(table), "name": .text(name), "arn": .text(arn), "status": .text(status), "type": .text(type),
      "created": .text(createdAt?.description), "expires": .text(expiresAt?.description),
      "sizeBytes": .integer(sizeBytes),
    ])
  }
}

/// The times to which a table can be restored.
package struct RecoveryPeriod: Sendable {
  let table: String
  let days: Int?
  /// Nil until the first copy of the table is stored.
  package let earliest: BackupTime?
  let latest: BackupTime?

  init?(_ table: String, _ description: JSONValue?) {
    guard let description, description["PointInTimeRecoveryStatus"]?.text == "ENABLED" else { return nil }
    self.table = table
    days = description["RecoveryPeriodInDays"]?.integer
    earliest = BackupTime(seconds: description["EarliestRestorableDateTime"]?.double)
    latest = BackupTime(seconds: description["LatestRestorableDateTime"]?.double)
  }

  fileprivate var line: String {
    guard let earliest, let latest else {
      return "\(table): recovery is on, but the archive has nothing to restore yet"
    }
    return "\(table) can be restored to any second from \(earliest) to \(latest)"
  }

  fileprivate var value: JSONValue {
    .members([
      "table": .text(table), "days": .integer(days), "earliest": .text(earliest?.description),
      "latest": .text(latest?.description),
    ])
  }
}

/// `gantry backup list`.
package struct BackupListing: BackupReport {
  private let table: String?
  private let backups: [ListedBackup]
  private var periods: [RecoveryPeriod] = []

  package init(of table: String?, _ client: BackupClient) async throws {
    self.table = table
    backups = try await client.backups(of: table)
    let tables: [String] = if let table { [table] } else { try await client.tables() }
    for name in tables {
      if let period: RecoveryPeriod = try await client.recovery(of: name) { periods.append(period) }
    }
  }

  package var json: String {
    JSONValue.members(["backups": .array(backups.map(\.value)), "recovery": .array(periods.map(\.value))]).indented
  }

  package var text: String {
    let rows: [[String]] = backups.map {
      [$0.table, $0.name, $0.createdAt?.description ?? "", $0.status, "\($0.sizeBytes)", $0.arn]
    }
    let noBackups: String = table.map { "There are no backups of \($0)." } ?? "There are no backups."
    let noRecovery: String =
      table.map { "\($0) has no point-in-time recovery." } ?? "No table has point-in-time recovery."
    let lines: [String] =
      rows.isEmpty
      ? [noBackups] : Self.aligned([["TABLE", "NAME", "CREATED", "STATUS", "BYTES", "ARN"]] + rows)
    return (lines + (periods.isEmpty ? [noRecovery] : periods.map(\.line)))
      .joined(separator: "\n")
  }

  private static func aligned(_ rows: [[String]]) -> [String] {
    let widths: [Int] = rows[0].indices.dropLast().map { column in rows.map { $0[column].count }.max() ?? 0 }
    return rows.map { row in
      zip(row, widths).map { $0 + String(repeating: " ", count: $1 + 2 - $0.count) }.joined() + (row.last ?? "")
    }
  }
}
