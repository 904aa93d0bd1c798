internal import Client
internal import Items
internal import OS

package enum RestoreSource: Sendable, CustomStringConvertible {
  case backup(ListedBackup)
  /// Without a time: the latest one.
  case table(String, at: BackupTime?)

  var table: String {
    switch self {
    case .backup(let backup): backup.table
    case .table(let name, _): name
    }
  }

  package var description: String {
    switch self {
    case .backup(let backup): "the backup \(backup.name) of \(backup.table)"
    case .table(let name, let time): "\(name) as of \(time?.description ?? "now")"
    }
  }
}

/// A restore that has ended well.
package struct RestoreReport: BackupReport {
  let table: String
  var time: BackupTime?
  /// Nil if the endpoint does not tell them, as DynamoDB does not.
  var items: Int?
  var digest: String?
  var seconds: Double = 0

  package var text: String {
    "\(table) is restored\(time.map { " as of \($0.exact)" } ?? ""): \(items.map { "\($0) items" } ?? "done") in \(seconds) s."
  }

  package var json: String {
    JSONValue.members([
      "table": .text(table), "time": .text(time?.description), "items": .integer(items), "seconds": .decimal(seconds),
    ]).indented
  }
}

extension BackupTime {
  /// The time that a restore reaches, from the answer that starts it.
  init?(restoredBy answer: JSONValue) {
    self.init(seconds: answer["TableDescription"]?["RestoreSummary"]?["RestoreDateTime"]?.double)
  }
}

extension BackupClient {
  /// What the options of a command mean. A table without recovery, or a deleted one, means its newest backup.
  package func source(table: String?, backup word: String?, time: BackupTime?) async throws -> RestoreSource {
    if let word { return .backup(try await backup(word, of: table)) }
    let name: String = table ?? ""
    if try await recovery(of: name) != nil || time != nil { return .table(name, at: time) }
    guard let newest: ListedBackup = try await backups(of: name).last(where: { $0.status == "AVAILABLE" }) else {
      throw CommandError("\(name) has neither point-in-time recovery nor a backup; see: gantry backup list")
    }
    return .backup(newest)
  }

  /// Returns when the new table is active.
  package func restore(_ source: RestoreSource, into table: String) async throws -> RestoreReport {
    let ticker: ProgressTicker = ProgressTicker(everySeconds: 1)
    let answer: JSONValue
    switch source {
    case .backup(let backup):
      answer = try await call(
        "RestoreTableFromBackup", ["BackupArn": .text(backup.arn), "TargetTableName": .text(table)])
    case .table(let name, let time):
      do throws(CallError) {
        answer = try await call(
          "RestoreTableToPointInTime",
          [
            "SourceTableName": .text(name), "TargetTableName": .text(table), "RestoreDateTime": time?.seconds ?? .null,
            "UseLatestRestorableTime": time == nil ? .bool(true) : .null,
          ])
      } catch {
        guard time != nil, error.code == "TableNotFoundException" else { throw error }
        throw CommandError(
          "Table not found: \(name). If it was deleted, leave out --time to restore it from its system backup; "
            + "see: gantry backup list")
      }
    }
    progress("restoring \(source) into \(table)")
    var report: RestoreReport = try await follow(table, ticker)
    report.time = BackupTime(restoredBy: answer)
    return report
  }

  /// Waits for the end of the restore into a table, and tells how far it is.
  func follow(_ table: String, _ started: ProgressTicker) async throws -> RestoreReport {
    var ticker: ProgressTicker = started
    while true {
      let state: JSONValue? = try await restoreState(table)
      if let failure: String = state?["Failure"]?.text {
        throw CommandError("the restore into \(table) failed, and the table is removed: \(failure)")
      }
      if state == nil || state?["Status"]?.text == "COMPLETED" {
        guard let status: String = try await client.tableStatus(table) else {
          throw CommandError("\(table) was deleted before its restore had ended")
        }
        if status == "ACTIVE" {
          return RestoreReport(
            table: table, items: state?["Items"]?.integer, digest: state?["Digest"]?.text, seconds: ticker.seconds)
        }
      }
      if ticker.isDue() { progress("\(table): \(Self.text(of: state))") }
      try await TaskTimer.sleep(for: .milliseconds(state == nil ? 1_000 : Self.pollMs))
    }
  }

  /// Nil if the endpoint is not Gantry.
  private func restoreState(_ table: String) async throws -> JSONValue? {
    do throws(CallError) {
      return try await call("DescribeRestore", of: .gantry, ["TableName": .text(table)])
    } catch {
      if ["UnknownOperationException", "ResourceNotFoundException"].contains(error.code) { return nil }
      throw error
    }
  }

  private static func text(of state: JSONValue?) -> String {
    if let setback: String = state?["Setback"]?.text { return "waiting for the archive: \(setback)" }
    let (items, expected): (Int, Int) = (state?["Items"]?.integer ?? 0, state?["ExpectedItems"]?.integer ?? 0)
    return switch state?["Status"]?.text {
    case "WAITING": "waiting for a coordinator to start"
    case "LOADING":
      expected > 0 ? "\(items) of about \(expected) items (\(items * 100 / expected) %)" : "reading the archive"
    case "INDEXING": "\(items) items are in; building indexes"
    default: "not active yet"
    }
  }
}
