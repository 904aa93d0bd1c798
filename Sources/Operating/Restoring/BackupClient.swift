package import Admin
package import Client
internal import Items
internal import OS

/// The calls about backups to one region, through the public API.
package struct BackupClient: Sendable {
  static let pollMs: Int = 50

  package let client: DynamoClient
  package let progress: @Sendable (String) -> Void
  private var route: (target: UsersClient, http: HTTPClient)?

  package init(_ client: DynamoClient, progress: @escaping @Sendable (String) -> Void) {
    self.client = client
    self.progress = progress
  }

  package init(_ target: UsersClient, http: HTTPClient, progress: @escaping @Sendable (String) -> Void) {
    // To list a large archive takes a while.
    self.init(
      DynamoClient(
        endpoints: target.endpoints, region: target.region, credentials: target.credentials, http: http,
        timeoutMs: 120_000), progress: progress)
    route = (target, http)
  }

  /// A client for another region. This region's coordinators pass its calls on.
  func forwarding(to region: String) -> BackupClient {
    guard let (target, http) = route else { fatalError("A client without its credentials was to call another region.") }
    let other = UsersClient(endpoints: target.endpoints, region: region, credentials: target.credentials)
    return BackupClient(other, http: http, progress: progress)
  }

  func call(_ operation: String, of family: APIFamily = .tables, _ members: KeyValuePairs<String, JSONValue>)
    async throws(CallError) -> JSONValue
  {
    let given: [JSONValue.Member] = members.filter { $0.value != .null }.map {
      JSONValue.Member(name: Array($0.key.utf8), value: $0.value)
    }
    let answer: [UInt8] = try await client.call(
      operation, of: family, body: Array(JSONValue.object(given).compact.utf8))
    return (try? JSONValue(parsing: answer)) ?? .null
  }

  package func setRecovery(of table: String, isOn: Bool) async throws {
    _ = try await call(
      "UpdateContinuousBackups",
      [
        "TableName": .text(table),
        "PointInTimeRecoverySpecification": .members(["PointInTimeRecoveryEnabled": .bool(isOn)]),
      ])
  }

  /// Nil if there is no such table, or its recovery is off.
  package func recovery(of table: String) async throws -> RecoveryPeriod? {
    do throws(CallError) {
      let answer: JSONValue = try await call("DescribeContinuousBackups", ["TableName": .text(table)])
      return RecoveryPeriod(table, answer["ContinuousBackupsDescription"]?["PointInTimeRecoveryDescription"])
    } catch {
      if error.code == "TableNotFoundException" { return nil }
      throw error
    }
  }

  /// Returns when the backup is available.
  package func create(_ name: String, of table: String) async throws -> ListedBackup {
    let answer: JSONValue = try await call("CreateBackup", ["TableName": .text(table), "BackupName": .text(name)])
    let arn: JSONValue = answer["BackupDetails"]?["BackupArn"] ?? .null
    var ticker: ProgressTicker = ProgressTicker(everySeconds: 5)
    while true {
      let details: JSONValue? = try await call("DescribeBackup", ["BackupArn": arn])["BackupDescription"]?[
        "BackupDetails"]
      let backup: ListedBackup = ListedBackup(details ?? .null)
      if backup.status != "CREATING" { return backup }
      if ticker.isDue() { progress("\(name) is still being written after \(Int(ticker.seconds)) s") }
      try await TaskTimer.sleep(for: .milliseconds(Self.pollMs))
    }
  }

  /// Those of users and of deleted tables, oldest first.
  package func backups(of table: String?) async throws -> [ListedBackup] {
    try await AnswerPages.elements("BackupSummaries", next: "LastEvaluatedBackupArn") {
      try await call(
        "ListBackups", ["TableName": .text(table), "BackupType": .text("ALL"), "ExclusiveStartBackupArn": $0])
    }.map { ListedBackup($0) }
  }

  package func tables() async throws -> [String] {
    try await AnswerPages.tableNames { try await call("ListTables", ["ExclusiveStartTableName": $0]) }
  }

  /// - Parameter word: an ARN, or a name that only one backup has.
  package func backup(_ word: String, of table: String?) async throws -> ListedBackup {
    let found: [ListedBackup] = try await backups(of: table).filter { $0.arn == word || $0.name == word }
    guard let backup: ListedBackup = found.last else {
      throw CommandError("there is no backup \(word); see: gantry backup list")
    }
    guard found.count == 1 else {
      throw CommandError("\(found.count) backups have the name \(word); give the ARN of one, such as \(backup.arn)")
    }
    return backup
  }

  package func delete(_ backup: ListedBackup) async throws -> ListedBackup {
    let answer: JSONValue = try await call("DeleteBackup", ["BackupArn": .text(backup.arn)])
    return ListedBackup(answer["BackupDescription"]?["BackupDetails"] ?? .null)
  }

  /// Deletes a scratch table if there is one, or tells why it stays.
  package func discard(_ table: String) async {
    do throws(CallError) { try await client.deleteTable(table) } catch {
      if error.code != "ResourceNotFoundException" { progress("the table \(table) stays: \(error)") }
    }
  }
}

/// Tells when the next line of progress is due.
package struct ProgressTicker {
  private let start: ContinuousClock.Instant = .now
  private let interval: Duration
  private var last: ContinuousClock.Instant = .now

  package init(everySeconds: Int) { interval = .seconds(everySeconds) }

  /// Since it was made, in tenths.
  package var seconds: Double { ((ContinuousClock.now - start) / .milliseconds(100)).rounded() / 10 }

  package mutating func isDue() -> Bool {
    guard ContinuousClock.now - last >= interval else { return false }
    last = .now
    return true
  }
}
